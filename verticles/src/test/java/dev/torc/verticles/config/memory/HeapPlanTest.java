package dev.torc.verticles.config.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.script.ScriptInput;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapPlanTest {
  @Test
  void aLongScriptCanRunWithEachHeap() {
    for (long bytes = 128 << 20; bytes <= 1L << 40; bytes *= 2) {
      var heap = new HeapPlan(bytes, 8);
      var input = new ScriptInput(List.of(), List.of(), 0, heap.longScriptBytes());
      assertThat(input.memoryBytes()).isGreaterThanOrEqualTo(heap.scriptBytes());
    }
  }
}
