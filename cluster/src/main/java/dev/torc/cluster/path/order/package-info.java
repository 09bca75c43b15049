/**
 * The order of commands: within the pipeline of one connection, and among the clients that wait for an element. A
 * command also waits here for its admission, and for the memory of its reply.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.path.order.KeyOrder}, {@link dev.torc.cluster.path.order.Line},
 * {@link dev.torc.cluster.path.order.BlockedClients}.
 */
package dev.torc.cluster.path.order;
