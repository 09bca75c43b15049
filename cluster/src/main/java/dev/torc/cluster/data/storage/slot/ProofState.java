package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a node knows of the slots whose replicas have lost synced writes. A slot has <em>proof</em> if enough of its
 * replicas have kept theirs: each acknowledged write is then on one of them.
 *
 * @param unproven the slots of the cluster that cannot have proof. They refuse requests
 * @param withoutCopy for how many of them no replica has kept its writes
 * @param nodes the replicas of these slots that have lost writes
 * @param proven the slots that this node has lost, and for which enough other replicas have reported their writes
 */
public record ProofState(SlotSet unproven, int withoutCopy, List<NodeId> nodes, SlotSet proven) {
  public static final ProofState NONE = new ProofState(SlotSet.NONE, 0, List.of(), SlotSet.NONE);

  public static final String REMEDY = "Start the nodes with their former data, or accept the loss with"
      + " torc topology accept-loss (KV.TOPOLOGY ACCEPTLOSS)";

  private static final int MAX_RANGES_SHOWN = 8;

  public boolean hasUnproven() {
    return !nodes.isEmpty();
  }

  /**
   * Whether the node can do without an outdated database. It has salvaged what counts there, and other replicas have
   * the rest.
   */
  public boolean covers(SlotStates own, Ring ring, NodeId self) {
    return !hasUnproven() && !ring.isEmpty() && IntStream.range(0, Slot.COUNT).noneMatch(slot -> own.awaitsSalvage(slot)
        || own.needsProof(slot) && !proven.contains(slot) && ring.preferenceList(slot).isOwner(self));
  }

  /** For operators: the state and what to do. */
  public String complaint(Function<NodeId, String> name) {
    return cause(name) + ". They refuse reads and writes. " + REMEDY;
  }

  /** For operators: what is gone if they accept the loss. */
  public String loss(Function<NodeId, String> name) {
    int withCopy = unproven.size() - withoutCopy;
    var ranges = unproven.ranges();
    return cause(name) + ". The slots are "
        + ranges.stream().limit(MAX_RANGES_SHOWN).map(it -> it.from() + (it.size() == 1 ? "" : "-" + it.to()))
            .collect(Collectors.joining(", "))
        + (ranges.size() > MAX_RANGES_SHOWN ? " and " + (ranges.size() - MAX_RANGES_SHOWN) + " more ranges" : "")
        + (withCopy == 0
            ? ""
            : ". " + withCopy + " of them lose the writes and deletions that their intact replicas have missed")
        + (withoutCopy == 0
            ? ""
            : ". " + withoutCopy + " of them have no intact replica, and lose each key that was not salvaged")
        + ". Deleted keys may return from an older copy or a damaged database";
  }

  private String cause(Function<NodeId, String> name) {
    return unproven.size() + " of " + Slot.COUNT + " slots may lack acknowledged writes, because data of "
        + nodes.stream().map(name).sorted().collect(Collectors.joining(", ")) + " is lost";
  }
}
