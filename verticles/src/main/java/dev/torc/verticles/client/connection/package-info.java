/**
 * The socket of one client: bytes to commands, commands in the order that each key needs, replies in the order of the
 * requests. The memory that all connections of a node hold is bounded here.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.connection.ClientConnection},
 * {@link dev.torc.verticles.client.connection.ClientLoop},
 * {@link dev.torc.verticles.client.connection.CommandDispatch}.
 */
package dev.torc.verticles.client.connection;
