/**
 * The grammar of the commands about connections, users, scripts, the node and the cluster.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.parse.server.ConnectionParsing},
 * {@link dev.torc.protocol.command.parse.server.ServerParsing}.
 */
package dev.torc.protocol.command.parse.server;
