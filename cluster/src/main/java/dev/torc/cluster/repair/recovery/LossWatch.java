package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the slots of the cluster that cannot have {@link Proof}, so that this node refuses their requests and reports
 * them. It asks the nodes that are catching up which slots they have lost. A node that has lost slots itself asks their
 * other owners. A healthy cluster sends nothing.
 *
 * <p>
 * The result may be a second old. So no slot becomes whole by it: a {@link RangeCatchUp} takes its proof from the
 * answers that carry the records.
 */
public final class LossWatch implements BackgroundTask {
  /** Within this time after a new topology, the state is that of this topology. */
  public static final long KNOWN_MILLIS = 2 * CatchUp.LOOK_MILLIS;
  /** After a power cut all nodes catch up, and none has lost synced writes. So such a node is asked seldom. */
  private static final int QUIET_LOOKS = 10;

  private final SlotStates slots;
  private final Supplier<List<Integer>> replicas;
  private final Predicate<NodeId> isCatchingUp;
  private final Consumer<ProofState> listener;
  /** The last report of each node that has lost slots. It stays while the node is down. */
  private final TreeMap<NodeId, SlotSet> lost = new TreeMap<>();
  /** The peers that have reported since they are up, and since this node has lost slots. */
  private final TreeSet<NodeId> heard = new TreeSet<>();
  private final TreeSet<NodeId> asked = new TreeSet<>();
  private final TreeMap<NodeId, Long> quietUntil = new TreeMap<>();
  private long epoch;
  private List<Integer> factors = List.of(0);
  private ProofState state = ProofState.NONE;
  private boolean wasCatchingUp;
  private boolean isOutdated;
  private long nextLookMillis;

  /**
   * @param slots of this node's store
   * @param replicas every N that keys may have; 0 is the ring's
   * @param isCatchingUp whether gossip says that a peer is catching up
   * @param listener gets each new state
   */
  public LossWatch(SlotStates slots, Supplier<List<Integer>> replicas, Predicate<NodeId> isCatchingUp,
      Consumer<ProofState> listener) {
    this.slots = slots;
    this.replicas = replicas;
    this.isCatchingUp = isCatchingUp;
    this.listener = listener;
  }

  @Override
  public void onTick(TaskContext context) {
    if (context.ring().isEmpty()) {
      return;
    }
    long now = context.now().steadyMillis();
    if (now >= nextLookMillis || wasCatchingUp != slots.isCatchingUp()) {
      nextLookMillis = now + CatchUp.LOOK_MILLIS;
      wasCatchingUp = slots.isCatchingUp();
      look(context);
    }
    if (isOutdated) {
      isOutdated = false;
      var next = lost.isEmpty() ? ProofState.NONE : judge(context);
      if (!next.equals(state)) {
        state = next;
        listener.accept(next);
      }
    }
  }

  @Override
  public void onRing(TaskContext context) {
    lost.keySet().retainAll(context.ring().members().stream().map(RingMember::id).toList());
    List.copyOf(lost.keySet()).forEach(node -> dropMoved(node, epoch, context.ring()));
    epoch = context.ring().epoch();
    quietUntil.clear();
    isOutdated = true;
  }

  @Override
  public void onPeerUp(NodeId peer, TaskContext context) {
    if (!lost.isEmpty()) {
      ask(peer, context);
    }
  }

  /** The peer may return with another disk. */
  @Override
  public void onPeerDown(NodeId peer, TaskContext context) {
    isOutdated |= heard.remove(peer);
    quietUntil.remove(peer);
  }

  private void look(TaskContext context) {
    var present = replicas.get();
    isOutdated |= !present.equals(factors);
    factors = present;
    note(context.self(), slots.needingProof());
    var partners = partners(context);
    heard.retainAll(partners);
    long now = context.now().steadyMillis();
    quietUntil.entrySet().removeIf(it -> it.getValue() <= now || !isCatchingUp.test(it.getKey()));
    for (var member : context.ring().members()) {
      var peer = member.id();
      if (!peer.equals(context.self()) && context.isLive(peer) && (partners.contains(peer) || lost.containsKey(peer)
          || isCatchingUp.test(peer) && !quietUntil.containsKey(peer))) {
        ask(peer, context);
      }
    }
  }

  /** The owners of the slots that this node has lost. */
  private TreeSet<NodeId> partners(TaskContext context) {
    var partners = new TreeSet<NodeId>();
    var ring = context.ring();
    for (var run : owned(context.self(), lost.getOrDefault(context.self(), SlotSet.NONE), ring)) {
      factors.forEach(n -> partners.addAll(ring.preferenceList(run.from(), n).owned().nodes()));
    }
    return partners;
  }

  private void ask(NodeId peer, TaskContext context) {
    long askedIn = context.ring().epoch();
    if (asked.add(peer)) {
      context.ask(peer, new SlotStep.ReportLoss(), CatchUp.LOOK_MILLIS, (answer, later) -> {
        asked.remove(peer);
        if (answer instanceof SlotAnswer.Lost report) {
          isOutdated |= heard.add(peer);
          note(peer, SlotSet.of(report.ranges()));
          dropMoved(peer, askedIn, later.ring());
          quietUntil.put(peer, later.now().steadyMillis() + QUIET_LOOKS * CatchUp.LOOK_MILLIS);
        }
      });
    }
  }

  /** A next owner reports the slots that it gains. If it has become their owner since, it has lost nothing. */
  private void dropMoved(NodeId node, long reportedIn, Ring ring) {
    var reported = lost.get(node);
    if (reported == null || ring.epoch() == reportedIn) {
      return;
    }
    var valid = SlotSet.where(slot -> reported.contains(slot) && ring.since(slot) <= reportedIn);
    if (!valid.equals(reported)) {
      note(node, valid);
      heard.remove(node);
      nextLookMillis = 0;
    }
  }

  private void note(NodeId node, SlotSet some) {
    isOutdated |= !some.equals(lost.getOrDefault(node, SlotSet.NONE));
    lost.compute(node, (same, before) -> some.isEmpty() ? null : some);
  }

  private boolean hasLost(NodeId node, int slot) {
    return lost.getOrDefault(node, SlotSet.NONE).contains(slot);
  }

  private ProofState judge(TaskContext context) {
    var unproven = new BitSet();
    var withoutCopy = new BitSet();
    var proven = new BitSet();
    var nodes = new TreeSet<NodeId>();
    for (var run : runs(context.ring())) {
      int slot = run.from();
      var proofs = Proof.of(slot, context.ring(), factors);
      for (var proof : proofs) {
        if (!proof.isGivenBy(node -> !hasLost(node, slot))) {
          var emptied = proof.living().stream().filter(node -> hasLost(node, slot)).toList();
          unproven.set(slot, run.to() + 1);
          withoutCopy.set(slot, run.to() + 1, withoutCopy.get(slot) || emptied.size() == proof.living().size());
          nodes.addAll(emptied);
        }
      }
      proven.set(slot, run.to() + 1, hasLost(context.self(), slot)
          && proofs.stream().allMatch(it -> it.isGivenBy(node -> heard.contains(node) && !hasLost(node, slot))));
    }
    return new ProofState(SlotSet.where(unproven::get), withoutCopy.cardinality(), List.copyOf(nodes),
        SlotSet.where(proven::get));
  }

  /** The slots that an owner has lost, in ranges with the same owners and the same losses. */
  private List<SlotRange> runs(Ring ring) {
    var ends = new BitSet();
    var concerned = new BitSet();
    lost.forEach((node, some) -> owned(node, some, ring).forEach(run -> {
      concerned.set(run.from(), run.to() + 1);
      ends.set(run.from());
      ends.set(run.to() + 1);
    }));
    var runs = new ArrayList<SlotRange>();
    for (int from = concerned.nextSetBit(0); from >= 0; from = concerned.nextSetBit(runs.getLast().to() + 1)) {
      runs.add(new SlotRange(from, ends.nextSetBit(from + 1) - 1));
    }
    return runs;
  }

  /** Those of the slots that the node owns, in ranges with the same owners. One that it is to own is no loss. */
  private List<SlotRange> owned(NodeId node, SlotSet some, Ring ring) {
    var owned = new ArrayList<SlotRange>();
    for (var range : some.ranges()) {
      for (int from = range.from(), end; from <= range.to(); from = end) {
        end = Math.min(range.to() + 1, ring.endOfRun(from));
        if (ring.isOwner(node, from, factors)) {
          owned.add(new SlotRange(from, end - 1));
        }
      }
    }
    return owned;
  }
}
