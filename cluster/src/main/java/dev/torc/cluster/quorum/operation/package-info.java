/**
 * The parts that all operations share: the base class, what an operation can see and do while it handles an event, how
 * answers count towards a level, and the order of replicas. The packages of the single operations depend on this one
 * and not on each other.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.operation.Coordination}, {@link dev.torc.cluster.quorum.operation.Quorum},
 * {@link dev.torc.cluster.quorum.operation.ReplicaOrder}.
 */
package dev.torc.cluster.quorum.operation;
