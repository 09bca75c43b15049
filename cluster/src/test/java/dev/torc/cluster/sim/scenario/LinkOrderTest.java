package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.Threads;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The network of the simulation, without faults. */
class LinkOrderTest {
  private static final int LOOPS = 2;
  private static final int WRITES = 40;

  @Test
  void messagesOfOneLoopKeepTheirOrderAndThoseOfTwoPassEachOther() {
    var sent = new ArrayList<Integer>();
    var arrived = new ArrayList<Integer>();
    var schedule = new Schedule() {
      @Override
      public Threads threads(Threads drawn) {
        return new Threads(LOOPS, 1);
      }

      @Override
      public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
        if (node.index() == 1) {
          writeOf(message).ifPresent(arrived::add);
        }
        return List.of(message);
      }
    }.begin(3, false, "{a}").withQuickDisks();
    var effects = schedule.watch((node, effect) -> effect instanceof Effect.Send send
        && send.to().equals(schedule.cluster.node(1).id()));
    for (int number = 0; number < WRITES; number++) {
      // Consecutive connections have consecutive loops.
      schedule.pipe(schedule.connect(0).at(Level.ONE), "SET {a}" + number + " v");
      schedule.pass(1);
    }
    schedule.pass(100);
    effects.forEach(effect -> writeOf(((Effect.Send) effect).message()).ifPresent(sent::add));

    assertThat(sent).hasSize(WRITES).isSorted();
    assertThat(arrived).containsExactlyInAnyOrderElementsOf(sent).isNotEqualTo(sent);
    IntStream.range(0, LOOPS).forEach(loop -> assertThat(arrived).filteredOn(it -> it % LOOPS == loop).isSorted());
  }

  private static Optional<Integer> writeOf(PeerMessage message) {
    return message instanceof PeerMessage.Perform it && EpochStep.within(it.step()) instanceof StoreStep.Merge merge
        ? Optional.of(Integer.valueOf(merge.key().bytes().text().substring("{a}".length())))
        : Optional.empty();
  }
}
