package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Nodes that give slots to other nodes in a wrong way. */
public final class MovingMutants {
  private MovingMutants() {}

  /** With this ring, a request needs its level among the owners, and not among the next owners. */
  public static Ring withOwnersAlone(Ring ring) {
    return ring.topology().isEmpty() ? ring : Ring.of(without(ring.topology().get()), ring);
  }

  private static Topology without(Topology topology) {
    var moving = new TreeMap<Integer, Holders>();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (!topology.moving().of(slot).isNone()) {
        moving.put(slot, Holders.NONE);
      }
    }
    return topology.withSlots(new TreeMap<>(), moving, new TreeSet<>()).without(topology.members(), topology.epoch());
  }

  /** The next owners become the owners at once. */
  static final class MovesInOneStep extends Mutant {
    @Override
    public Topology moved(Topology next) {
      var owners = new TreeMap<Integer, Holders>();
      var moving = new TreeMap<Integer, Holders>();
      for (int slot = 0; slot < Slot.COUNT; slot++) {
        if (!next.moving().of(slot).isNone()) {
          owners.put(slot, next.moving().of(slot));
          moving.put(slot, Holders.NONE);
        }
      }
      return next.withSlots(owners, moving, new TreeSet<>()).without(next.members(), next.epoch());
    }
  }

  /** New owners need not be ready. */
  static final class HandsOverTooSoon extends Mutant {
    @Override
    public Consumer<Progress> watch(Consumer<Progress> listener) {
      return progress -> listener.accept(new EveryoneIsReady(progress));
    }
  }

  private record EveryoneIsReady(Progress known) implements Progress {
    @Override
    public boolean isUp(NodeId node) {
      return known.isUp(node);
    }

    @Override
    public boolean isUpForAll(NodeId node) {
      return known.isUpForAll(node);
    }

    @Override
    public boolean isReady(NodeId node, int slot, long sinceEpoch) {
      return true;
    }

    @Override
    public boolean isStuck(int slot, long sinceEpoch) {
      return false;
    }

    @Override
    public boolean isEmpty(NodeId node) {
      return known.isEmpty(node);
    }

    @Override
    public int slotsAtOnce() {
      return known.slotsAtOnce();
    }

    @Override
    public List<Integer> counts() {
      return known.counts();
    }
  }

  /** A node drops the records of a slot that it has given away before the owners have them. */
  static final class DropsAtOnce extends Mutant {
    @Override
    public void onOwners(SimNode node) {
      new TreeMap<>(node.disk().store().records()).forEach((key, record) -> {
        if (!node.ring().preferenceList(key.slot()).contains(node.id())) {
          node.disk().perform(new ReapStep.Release(key, record));
        }
      });
    }
  }

  /** Performs what a node sends that is no member any more. */
  public static final class HearsStrangers extends Mutant {
    @Override
    public boolean refusesStrangers() {
      return false;
    }
  }

  /** Does not tell the reaper of records in slots that the node has given away. */
  public static final class ForgetsStrays extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      return switch (answer) {
        case HintAnswer.Tally tally -> withoutStrays(tally);
        case ReapAnswer.Reported it -> new ReapAnswer.Reported(withoutStrays(it.tally()), it.epoch(), it.watermark());
        default -> answer;
      };
    }

    private static HintAnswer.Tally withoutStrays(HintAnswer.Tally tally) {
      return new HintAnswer.Tally(tally.owners(), tally.oldestMillis(), tally.missed(), 0);
    }
  }
}
