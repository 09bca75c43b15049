package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which replicas hold all that a session has seen of the elements of a collection. The version of the key does not show
 * that, because a replica may get the record of the key without them. The holders, the fingerprint and a quorum are
 * each enough, and so are all replicas together.
 *
 * @param isNeeded false if the session has seen no element
 * @param holders replicas that hold all of them together, ascending; empty if none are known
 * @param withMajority whether the holders do so only together with a majority
 * @param fingerprint each replica with this fingerprint of the key holds all of them; 0 if none is known
 * @param isOnQuorum whether each majority holds all of them together
 */
public record ElementProof(boolean isNeeded, List<NodeId> holders, boolean withMajority, long fingerprint,
    boolean isOnQuorum) {
  public static final ElementProof NOTHING_SEEN = new ElementProof(false, List.of(), false, 0, true);

  /** Of elements whose holders are not known. */
  public static ElementProof of(boolean isOnQuorum) {
    return new ElementProof(true, List.of(), false, 0, isOnQuorum);
  }

  public static ElementProof heldBy(NodeId holder, long fingerprint, boolean isOnQuorum) {
    return new ElementProof(true, List.of(holder), false, fingerprint, isOnQuorum);
  }

  public ElementProof withFingerprint(long known) {
    return new ElementProof(isNeeded, holders, withMajority, known, isOnQuorum);
  }

  /** The proof for the elements of both. A majority stands for the holders of a part that it has. */
  public ElementProof join(ElementProof other) {
    if (!isNeeded || !other.isNeeded) {
      return isNeeded ? this : other;
    }
    boolean hasSame = !holders.isEmpty() && holders.equals(other.holders);
    var named = Stream.of(this, other).filter(it -> hasSame || !it.isOnQuorum).toList();
    var both = named.stream().anyMatch(it -> it.holders.isEmpty())
        ? List.<NodeId>of()
        : named.stream().flatMap(it -> it.holders.stream()).distinct().sorted().limit(Terms.MAX_REPLICAS + 1L).toList();
    return new ElementProof(true, both.size() > Terms.MAX_REPLICAS ? List.of() : both,
        named.size() < 2 || withMajority || other.withMajority, fingerprint == other.fingerprint ? fingerprint : 0,
        isOnQuorum && other.isOnQuorum);
  }
}
