/**
 * Which nodes hold which slot. The ring is a pure function of the members, so nodes with the same members agree without
 * messages.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.ring.Ring}, {@link dev.torc.cluster.data.ring.Topology},
 * {@link dev.torc.cluster.data.ring.PositionTable}.
 */
package dev.torc.cluster.data.ring;
