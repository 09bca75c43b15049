package dev.torc.verticles.client.command;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The slots whose requests fail at this node, because it reaches too few of their replicas. Prefixes with their own N
 * or levels are not considered.
 *
 * @param reads the slots that miss the configured read level
 * @param writes the same for the write level
 * @param ordered the slots without a majority
 */
public record Outage(SlotSet reads, SlotSet writes, SlotSet ordered) {
  private static final Outage NONE = new Outage(SlotSet.NONE, SlotSet.NONE, SlotSet.NONE);

  /** Keeps the outage until the ring or the reached nodes change, because each probe of the health asks for it. */
  public static final class Cache {
    private record Judged(Ring ring, List<NodeId> alive, Outage outage) {}

    private volatile Judged judged;

    /** The levels must always be the same. */
    @SuppressWarnings("ReferenceEquality")
    Outage of(ClusterView view, DefaultLevels levels) {
      var latest = judged;
      if (latest == null || latest.ring != view.ring() || !latest.alive.equals(view.alive())) {
        latest = new Judged(view.ring(), view.alive(), Outage.of(view, levels.read(), levels.write()));
        judged = latest;
      }
      return latest.outage;
    }
  }

  static Outage of(ClusterView view, Level read, Level write) {
    if (!view.isFormed() || unreached(view).isEmpty()) {
      return NONE;
    }
    return new Outage(missing(view, read, true), missing(view, write, false), missing(view, Level.QUORUM, true));
  }

  /** The slots in which a plain read or write fails. */
  public SlotSet failing() {
    return reads.union(writes);
  }

  /** What fails, why, and what to do; empty if no slot is affected. */
  Optional<String> complaint(ClusterView view) {
    var slots = failing().isEmpty() ? ordered : failing();
    if (slots.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(requests() + " fail in " + slots.size() + " of " + Slot.COUNT + " slots, because "
        + view.self().name() + " cannot reach " + Warnings.listed(unreached(view))
        + ". Start these nodes with their data, or repair the network");
  }

  private String requests() {
    if (failing().isEmpty()) {
      return "scripts, transactions and other commands that need a majority";
    }
    if (reads.equals(writes)) {
      return "reads and writes";
    }
    return reads.isEmpty() ? "writes" : writes.isEmpty() ? "reads" : "reads or writes";
  }

  private static List<String> unreached(ClusterView view) {
    return view.ringMembers().stream().filter(it -> !view.isAlive(it.id())).map(Member::name).toList();
  }

  /** A fallback can take a write. But it lacks the earlier records, so a read needs a replica too. */
  private static SlotSet missing(ClusterView view, Level level, boolean needsReplica) {
    var ring = view.ring();
    long nodes = ring.members().stream().filter(it -> view.isAlive(it.id())).count();
    return SlotSet.of(ring.ranges().stream().filter(range -> {
      var owners = ring.preferenceList(range.from()).owned().nodes();
      return level.countsHints()
          ? nodes < level.required(owners.size()) || (needsReplica && owners.stream().noneMatch(view::isAlive))
          : !groups(owners, level, ring, view.self().id()).stream().allMatch(isReached(level, view));
    }).toList());
  }

  private static Predicate<List<NodeId>> isReached(Level level, ClusterView view) {
    return group -> group.stream().filter(view::isAlive).count() >= level.required(group.size());
  }

  /** The sets of replicas in each of which the level counts. */
  private static List<List<NodeId>> groups(List<NodeId> owners, Level level, Ring ring, NodeId self) {
    if (!level.isLocal() && !Level.EACH_QUORUM.equals(level)) {
      return List.of(owners);
    }
    return owners.stream().map(ring::dataCenter).distinct()
        .filter(center -> !level.isLocal() || center.equals(ring.dataCenter(self)))
        .map(center -> owners.stream().filter(owner -> ring.dataCenter(owner).equals(center)).toList()).toList();
  }
}
