/**
 * Joins the other groups into the core of a node. The coordinator runs the operations of clients, and one list has the
 * background tasks.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.node.coordinator.Coordinator}, {@link dev.torc.cluster.node.tasks.NodeTasks}.
 */
package dev.torc.cluster.node;
