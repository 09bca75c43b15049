/**
 * Carries what clients get without a command to all nodes: published messages, keyspace events, and the lines of
 * MONITOR. A subscriber gets each acknowledged message in order, or is disconnected. The protocol is stated in
 * {@code cluster/design/messages.md}.
 *
 * <p>
 * Start with {@link dev.torc.cluster.pubsub.broadcast.Broadcast}, then {@link dev.torc.cluster.pubsub.broadcast.Inbox}
 * and {@link dev.torc.cluster.pubsub.broadcast.CommitOrder}.
 */
package dev.torc.cluster.pubsub.broadcast;
