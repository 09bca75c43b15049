package dev.torc.cluster.message;

import dev.torc.cluster.ring.NodeId;
import java.util.Optional;

/**
 * Which replicas hold all that a session has seen of the elements of a collection. The version of the key does not show
 * that, because a replica may get the record of the key without them. Each component is enough by itself, and so are
 * all replicas together.
 *
 * @param isNeeded false if the session has seen no element
 * @param holder a replica that holds all of them
 * @param fingerprint each replica with this fingerprint of the key holds all of them; 0 if none is known
 * @param isOnQuorum whether each majority holds all of them together
 */
public record ElementProof(boolean isNeeded, Optional<NodeId> holder, long fingerprint, boolean isOnQuorum) {
  public static final ElementProof NOTHING_SEEN = new ElementProof(false, Optional.empty(), 0, true);

  /** Of elements whose holders are not known. */
  public static ElementProof of(boolean isOnQuorum) {
    return new ElementProof(true, Optional.empty(), 0, isOnQuorum);
  }

  public ElementProof withFingerprint(long known) {
    return new ElementProof(isNeeded, holder, known, isOnQuorum);
  }

  /** The proof for the elements of both. */
  public ElementProof join(ElementProof other) {
    if (!isNeeded || !other.isNeeded) {
      return isNeeded ? this : other;
    }
    return new ElementProof(true, holder.equals(other.holder) ? holder : Optional.empty(),
        fingerprint == other.fingerprint ? fingerprint : 0, isOnQuorum && other.isOnQuorum);
  }
}
