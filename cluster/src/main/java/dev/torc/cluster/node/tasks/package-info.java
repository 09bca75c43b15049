/**
 * The background tasks of a node, as one list for the server and for the simulations. This package lies above the
 * features whose tasks it connects. Read {@link dev.torc.cluster.node.tasks.NodeTasks} first.
 */
package dev.torc.cluster.node.tasks;
