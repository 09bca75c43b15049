package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.ring.NodeId;

/**
 * What a batch asks of the leases of its anchors. It is not stored. From format 7 on.
 *
 * @param yields whether the replica refuses the batch while another node holds one of these leases
 * @param leaseMillis the executor gets them for at least this time, if the batch commits within it. 0 asks for none
 */
public record Bid(NodeId executor, boolean yields, long leaseMillis) {}
