/**
 * The commands about one node: its figures, its slow log, its settings and its process.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.server.ServerCommands},
 * {@link dev.torc.verticles.client.server.InfoReport}.
 */
package dev.torc.verticles.client.server;
