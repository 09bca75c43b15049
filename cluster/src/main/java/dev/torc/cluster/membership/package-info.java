/**
 * Which nodes belong to the cluster, which of them are up and fit, and which slots they own. The members spread their
 * state by gossip, and agree on each topology.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.membership.gossip.Gossiper},
 * {@link dev.torc.cluster.membership.topology.Agreement}.
 */
package dev.torc.cluster.membership;
