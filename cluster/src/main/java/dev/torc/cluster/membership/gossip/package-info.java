/**
 * Which nodes are members of the cluster, and the policies that they share. All nodes learn both by gossip, without a
 * leader. The package {@code detection} decides which members are up.
 *
 * <p>
 * Start with {@link dev.torc.cluster.membership.gossip.Gossiper}, then read
 * {@link dev.torc.cluster.membership.gossip.MemberTable} and {@link dev.torc.cluster.membership.gossip.Founding}.
 */
package dev.torc.cluster.membership.gossip;
