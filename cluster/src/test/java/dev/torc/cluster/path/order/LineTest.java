package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.sim.kernel.KernelLoop;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LineTest {
  private record Client(boolean isClusterClient, boolean mayWait, boolean isClosed, boolean isAbandoned,
      boolean isOutputFull) implements Caller {
    @Override
    public void afterOutput(Action action) {}
  }

  @Test
  void aWriteOfAnyKeyMayChangeWhatAnEarlierCommandReads() {
    var work = new ProgramWork(new Program.Transaction(List.of(), List.of()), List.of(Key.of(0, Bytes.of("named"))),
        Map.of(), false, false, ChosenLevels.MAJORITY);
    var read = new ProgramWork(work.program(), List.of(Key.of(0, Bytes.of("other"))), Map.of(), true, false,
        ChosenLevels.MAJORITY);
    var ofItsKey = work.with(work.program(), read.keys());

    assertThat(ProgramWork.readsBeforeChanges(List.of(read, work)).stream()).isEmpty();
    assertThat(ProgramWork.readsBeforeChanges(List.of(read, work.onAnyKey(), read)).stream()).containsExactly(0);
    assertThat(ProgramWork.readsBeforeChanges(List.of(read, read, ofItsKey, read)).stream()).containsExactly(0, 1);
  }

  @Test
  void anAnsweredCommandIsNotHeldBehindOneThatWaits() {
    var kernel = new SimKernel(1, false);
    var loop = new KernelLoop(kernel, () -> new Moment(kernel.now(), 0), kernel.nextStream("loop"), Runnable::run);
    var line = new Line(new Lines.Owner(new Client(false, true, false, false, false), ConnectionTerms.ALL_SLOTS),
        new Line.Sender(null, loop, null, null, (client, empty) -> {}), new ReplyWindow(loop, 1), false);
    var first = line.add(ConnectionTerms.fresh(1), reply -> {});
    var second = new WeakReference<>(line.add(ConnectionTerms.fresh(1), reply -> {}));

    second.get().answer(RespValue.OK);
    kernel.runUntil(10);
    System.gc();

    assertThat(second.refersTo(null)).isTrue();
    first.answer(RespValue.OK);
  }
}
