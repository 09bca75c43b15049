package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.memory.MemoryPlan;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryTest {

  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /** Java counts one of the two survivor spaces as no part of the heap. */
  private static NodeConfig node(int cores, long memoryBytes, Map<String, String> flags) {
    long heap = new MemoryPlan(memoryBytes).heapBytes();
    return NodeConfig.from(new ConfigSources(flags, Map.of(), Optional.empty()),
        new Hardware(cores, memoryBytes, heap - Math.min(16 * MIB, heap / 32)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 16, 64, 512})
  void allLimitsAddUpToLessThanTheMemoryWithAnyNumberOfCores(int cores) {
    for (long memory = 512 * MIB; memory < 2048 * GIB; memory += memory / (memory < 2 * GIB ? 8 : 1)) {
      var sum = node(cores, memory, Map.of()).memorySum(new MemoryPlan(memory).directBytes());
      assertThat(sum.processBytes()).as(sum.line()).isLessThan(memory);
      assertThat(sum.budgetBytes()).as(sum.line()).isLessThan(sum.heapBytes());
      assertThat(sum.warnings()).isEmpty();
    }
  }

  @Test
  void coresAreUsedAsFarAsTheMemoryAllows() {
    var small = node(16, GIB, Map.of());
    assertThat(small.memory().heap().scriptThreads()).isEqualTo(1);
    assertThat(small.memory().heap().scriptBytes()).isEqualTo(64 * MIB);
    assertThat(small.engine().shards()).isEqualTo(2);
    var large = node(16, 16 * GIB, Map.of());
    assertThat(large.memory().heap().scriptThreads()).isEqualTo(16);
    assertThat(large.engine().shards()).isEqualTo(4);
    assertThat(large.loops().eventLoops()).isEqualTo(8);
  }

  @Test
  void theQueuesOfMoreShardsTakeNoMoreMemory() {
    assertThat(8 * node(2, 4 * GIB, Map.of("engine.shards", "8")).engine().queueLimitBytes())
        .isEqualTo(node(2, 4 * GIB, Map.of()).engine().queueLimitBytes());
  }

  @Test
  void theSettingReplacesTheMemoryOfTheMachine() {
    var config = node(2, 64 * GIB, Map.of("memory", "2 GiB"));
    assertThat(config.memory().plan().bytes()).isEqualTo(2 * GIB);
    assertThat(config.engine().blockCacheBytes()).isEqualTo(128 * MIB);
    assertThatThrownBy(() -> node(2, GIB, Map.of("memory", "100 MiB")))
        .hasMessage("torc.memory = 100 MiB (command line) is not allowed; allowed: auto, or 512 MiB to 64 TiB");
  }

  @Test
  void limitsThatAreSetTakePrecedenceWithAWarningIfTheyDoNotFit() {
    var config = node(2, GIB, Map.of("engine.block-cache", "1 GiB", "engine.hot-records", "400 MiB"));
    assertThat(config.engine().blockCacheBytes()).isEqualTo(GIB);
    assertThat(config.memorySum(128 * MIB).warnings()).satisfiesExactly(
        process -> assertThat(process).contains("but its memory is 1024 MiB"),
        heap -> assertThat(heap).contains("but the heap has 496 MiB"));
  }

  @Test
  void nodesOfOneMachineDivideItsMemory() {
    assertThat(node(2, 4 * GIB, Map.of()).memory().dividedAmong(4).bytes()).isEqualTo(GIB);
    assertThat(node(2, 64 * GIB, Map.of()).memory().dividedAmong(3).bytes()).isEqualTo(2 * GIB);
    var set = node(2, 64 * GIB, Map.of("memory", "12 GiB")).memory();
    assertThat(set.dividedAmong(3).bytes()).isEqualTo(4 * GIB);
    assertThatThrownBy(() -> set.dividedAmong(25)).hasMessageContaining("at least 12800 MiB");
  }

  @Test
  void memtablesFollowTheMemory() {
    assertThat(LongStream.of(4, 32, 64, 256).map(gibibytes -> new MemoryPlan(gibibytes << 30).memtableBytes() >> 20))
        .containsExactly(64L, 128L, 256L, 256L);
  }
}
