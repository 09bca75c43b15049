/**
 * The one dispatcher of the commands of clients. The packages below it lead from the socket to the requests of a
 * command, and back to its reply.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.CommandRunner}.
 */
package dev.torc.verticles.client;
