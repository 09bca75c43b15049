/**
 * The TCP socket of a client: when the node accepts one, and how encoded replies reach it.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.socket.ClientSocket},
 * {@link dev.torc.verticles.client.socket.ReplyOutlet}.
 */
package dev.torc.verticles.client.socket;
