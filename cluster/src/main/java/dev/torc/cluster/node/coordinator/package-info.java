/**
 * All requests that are open at one event loop, and the steps that this node performs as a replica for other
 * coordinators. The coordinator opens one {@link dev.torc.cluster.quorum.operation.Coordination} for a request, passes
 * each answer to it, and calls it at its deadlines. It sends nothing itself: each method returns effects.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.node.coordinator.Coordinator},
 * {@link dev.torc.cluster.node.coordinator.Operations}.
 */
package dev.torc.cluster.node.coordinator;
