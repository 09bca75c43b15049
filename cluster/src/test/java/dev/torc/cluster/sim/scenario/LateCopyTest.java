package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.StoreMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A deletion is old enough, and all replicas hold it. But one of them received it only now, and an older write to it is
 * still on its way. So the waiting time must start when all replicas hold the deletion, not when it was made.
 */
@Tag("system")
class LateCopyTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final int WROTE = 1;
  private static final int WAS_AWAY = 2;
  private static final long BACK_MILLIS = 10_000;
  /** Less than the age at which a node refuses a message. */
  private static final long LATE_MILLIS = 4_000;

  /**
   * Delays the first record for the replica that was cut off. Meanwhile the replica gets the deletion through another
   * message.
   */
  private static class Late extends Mutant {
    private boolean isLate;

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var now = new ArrayList<Effect>();
      for (var effect : effects) {
        if (!isLate && node.index() == WROTE && node.cluster().kernel().now() >= BACK_MILLIS
            && effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform
            && perform.step() instanceof StoreStep.Merge && node.cluster().indexOf(send.to()) == WAS_AWAY) {
          isLate = true;
          long sentMillis = node.moment().wallMillis();
          node.cluster().kernel().after(LATE_MILLIS,
              () -> node.cluster().node(WAS_AWAY).inbox().onArrival(WROTE, perform, sentMillis));
        } else {
          now.add(effect);
        }
      }
      return now;
    }
  }

  /** Removes a deletion as soon as all replicas hold it. */
  private static final class LateAndHasty extends Late {
    @Override
    public ReapingConfig reaping(ReapingConfig config) {
      return StoreMutants.atTheFirstLook(config);
    }
  }

  @Test
  void whatWasDeletedDoesNotComeBackByACopyThatIsLate() {
    assertThat(found(Late::new)).isEmpty();
  }

  @Test
  void thatAllHoldTheDeletionNowIsNotEnough() {
    assertThat(found(LateAndHasty::new)).contains(Invariant.NOTHING_SUPERSEDED_RETURNS);
  }

  private static Set<Invariant> found(Supplier<Mutant> mutant) {
    var found = EnumSet.noneOf(Invariant.class);
    for (long seed = 1; seed <= 20; seed++) {
      var cluster = new SimCluster(new SimKernel(seed, false), SimConfig.calm(3, SimConfig.Sync.ALWAYS, 400),
          mutant.get());
      cluster.compare();
      cluster.nodes().forEach(SimNode::start);
      cluster.links().look(1);
      Simulation.keepTime(cluster);
      cluster.kernel().after(100, () -> isolate(cluster));
      write(cluster, 700, WROTE, false);
      write(cluster, 1_500, 0, true);
      cluster.kernel().after(BACK_MILLIS, cluster.network()::heal);
      cluster.kernel().runUntil(4 * BACK_MILLIS);
      found.addAll(cluster.violations().found().keySet());
    }
    return found;
  }

  private static void isolate(SimCluster cluster) {
    for (int other = 0; other < WAS_AWAY; other++) {
      cluster.network().cut(other, WAS_AWAY);
      cluster.network().cut(WAS_AWAY, other);
    }
  }

  private static void write(SimCluster cluster, long millis, int node, boolean deletes) {
    cluster.kernel().after(millis, () -> {
      long write = cluster.clients().nextWrite();
      var content = deletes ? WriteNumbers.tombstone(write) : Content.of(WriteNumbers.value(write, 0));
      cluster.clients().ask(node, Asked.write(KEY, content, Level.QUORUM), write, false, outcome -> {});
    });
  }
}
