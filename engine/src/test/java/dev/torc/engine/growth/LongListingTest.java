package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.program.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class LongListingTest {
  @Test
  void aLongListingMovesAsideBeforeItReadsAnElement(@TempDir Path directory) throws RocksDBException {
    try (var bench = new Bench(directory)) {
      Keys.fill(bench, "HSET h # v; RPUSH l #", 0, 17_000);
      for (var line : List.of("HGETALL h", "HKEYS h", "LRANGE l 0 -1", "SORT_RO l")) {
        var cost = bench.cost(() -> assertThat(bench.movesAside(words(line))).as(line).isTrue());
        assertThat(cost.records()).as(line).isLessThan(4);
      }
      assertThat(bench.movesAside(words("LRANGE l 0 9999"))).isFalse();
    }
  }

  @Test
  void aSearchWithoutFiltersMovesAsideAfterOnePage(@TempDir Path directory) throws RocksDBException {
    try (var bench = new Bench(directory)) {
      Keys.fill(bench, "RPUSH l x #", 0, 20_000);
      var cost = bench.cost(() -> assertThat(bench.movesAside(words("LREM l 0 absent"))).isTrue());
      assertThat(cost.steps()).isLessThan(15_000);
    }
  }

  private static Program.Work words(String line) {
    return new Program.Words(Keys.words(line));
  }
}
