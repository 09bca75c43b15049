/**
 * The binary form of what members spread and agree on: their entries, the policies and the topology.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.network.wire.gossip.GossipCodec},
 * {@link dev.torc.cluster.network.wire.gossip.TopologyCodec}.
 */
package dev.torc.cluster.network.wire.gossip;
