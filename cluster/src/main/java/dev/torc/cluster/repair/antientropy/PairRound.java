package dev.torc.cluster.repair.antientropy;

import dev.torc.cluster.data.ring.NodeId;

/**
 * The result of one round with a peer: all shared slots and every N.
 *
 * @param isComplete whether no step failed; then each node holds all that the other held at the start
 * @param endedAtMillis steady time
 * @param divergent keys that differed at both looks while at least one of the two records did not change
 * @param repaired keys of which a record was merged, on either node
 * @param bytes sent and received, approximately
 */
public record PairRound(NodeId peer, boolean isComplete, long endedAtMillis, long divergent,
    long repaired, long bytes) {}
