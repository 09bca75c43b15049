/**
 * The replies that describe the cluster: the slot map for cluster clients, the ring and the topology.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.reply.ClusterReplies}.
 */
package dev.torc.verticles.client.reply;
