/**
 * Which nodes hold which slot. The ring is a pure function of the members, so nodes with the same members agree without
 * messages.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.ring.Ring}, {@link dev.torc.cluster.ring.Topology},
 * {@link dev.torc.cluster.ring.PositionTable}.
 */
package dev.torc.cluster.ring;
