package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.time.Moment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The <em>holder</em> of each contended anchor: the node whose batch for it has last committed in time. Nodes may
 * choose different executors beside a sick node. The replica refuses the others and names the holder, so they do not
 * abort each other. A holder that is silent, slow or deaf renews nothing.
 *
 * <p>
 * An anchor is contended from the replica's refusal of a batch on. The executor that wins each conflict cannot know
 * that.
 *
 * <p>
 * This only guides requests, so it is not stored. It has at most one lease for each slot.
 */
final class Leases {
  private static final long MAX_MILLIS = 5_000;
  /** An anchor stays contended for this time after its last refusal or lease. */
  private static final long CONTENDED_MILLIS = 3_000;
  /** The lease of a slow commit lasts longer by so many such commits, so that it outlasts a failed attempt. */
  private static final int SPARE_COMMITS = 3;
  /** An outcome may come before its vote, or never. So the oldest bids are dropped. */
  private static final int MAX_BIDS = 1_024;

  private record Lease(NodeId holder, long untilMillis) {}

  private record Voted(Bid bid, long atMillis) {}

  private final Map<Integer, Lease> byAnchor = new LinkedHashMap<>();
  private final Map<Integer, Long> contendedUntilMillis = new LinkedHashMap<>();
  private final SequencedMap<Long, Voted> byBatch = new LinkedHashMap<>();

  Optional<NodeId> holder(int anchor, Moment now) {
    var lease = byAnchor.isEmpty() ? null : byAnchor.get(anchor);
    return lease != null && lease.untilMillis > now.steadyMillis() ? Optional.of(lease.holder) : Optional.empty();
  }

  boolean refuses(Bid bid, int anchor, Moment now) {
    return bid.yields() && holder(anchor, now).filter(holder -> !holder.equals(bid.executor())).isPresent();
  }

  void onRefused(List<Conflict> conflicts, Moment now) {
    conflicts.forEach(it -> contendedUntilMillis.put(it.anchor(), now.steadyMillis() + CONTENDED_MILLIS));
  }

  void onVoted(long batch, Bid bid, Moment now) {
    if (bid.leaseMillis() > 0) {
      byBatch.put(batch, new Voted(bid, now.steadyMillis()));
      if (byBatch.size() > MAX_BIDS) {
        byBatch.pollFirstEntry();
      }
    }
  }

  /** The executor has not ended the batch itself, however soon the recovery does. */
  void onRecovery(long batch) {
    byBatch.remove(batch);
  }

  /** @param locked the keys that the batch locks here */
  void onEnd(BatchStep.End end, List<KeyPart> locked, Moment now) {
    var voted = byBatch.isEmpty() ? null : byBatch.remove(end.id());
    if (voted == null || end.verdict() != Verdict.COMMITTED || contendedUntilMillis.isEmpty()) {
      return;
    }
    long millis = Math.min(voted.bid.leaseMillis(), MAX_MILLIS);
    long tookMillis = now.steadyMillis() - voted.atMillis;
    if (tookMillis <= millis) {
      var lease = new Lease(voted.bid.executor(),
          now.steadyMillis() + millis + Math.min(millis, SPARE_COMMITS * tookMillis));
      for (var part : locked) {
        if (contendedUntilMillis.replace(part.anchor(), lease.untilMillis + CONTENDED_MILLIS) != null) {
          byAnchor.put(part.anchor(), lease);
        }
      }
    }
  }

  void dropExpired(Moment now) {
    byAnchor.values().removeIf(lease -> lease.untilMillis <= now.steadyMillis());
    contendedUntilMillis.values().removeIf(until -> until <= now.steadyMillis());
  }
}
