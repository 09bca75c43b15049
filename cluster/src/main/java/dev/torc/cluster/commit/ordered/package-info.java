/**
 * An ordered request at the node of its client. It is sent to an executor, and repeated under one id until it has an
 * outcome. Large copies and contended plain writes become such requests here.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.commit.ordered.OrderedCoordination}.
 */
package dev.torc.cluster.commit.ordered;
