/**
 * The topology: which nodes are members, and which of them own each slot now and next. A council of members agrees on
 * each change.
 *
 * <p>
 * Start with {@link dev.torc.cluster.data.ring.Topology}. {@link dev.torc.cluster.membership.topology.Agreement}
 * chooses the next one.
 */
package dev.torc.cluster.membership.topology;
