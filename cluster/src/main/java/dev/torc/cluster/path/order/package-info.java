/**
 * The order of commands: within the pipeline of one connection, and among the clients that wait for an element.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.path.order.KeyOrder}, {@link dev.torc.cluster.path.order.Line},
 * {@link dev.torc.cluster.path.order.BlockedClients}.
 */
package dev.torc.cluster.path.order;
