package dev.torc.cluster.commit.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Test;

class RoundTimeTest {
  @Test
  void theTimeOfALongScriptBeginsAfterItsWaitForOthers() {
    var times = new ArrayList<Long>();
    var busy = new Interpreter() {
      @Override
      public Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
        times.addAll(List.of(nowMillis, keyspace.readyMillis()));
        return Bytes.EMPTY;
      }

      @Override
      public void admitLongScript(ObjLongConsumer<Interpreter> run) {
        run.accept(this, 7_000);
      }
    };
    var job = new Round.Job<>(1, new Work.Program(Bytes.of("script")), List.of(), Key.of(0, Bytes.of("k")), false,
        Long.MAX_VALUE, new Fetched(), false, 900);
    var round = new Round<>(List.of(job), new Round.Setting(1_000, 0, 0, key -> true), new CopyCache());

    round.asLongScript(times::add).run(busy, look -> null, key -> false, () -> false);

    assertThat(times).containsExactly(8_000L, 8_000L, 8_000L);
  }
}
