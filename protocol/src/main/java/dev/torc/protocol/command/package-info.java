/**
 * The commands that a client can send, as typed values. Each family is a sealed interface, for the part of the server
 * that answers it.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.Command}, {@link dev.torc.protocol.command.DataCommand}.
 */
package dev.torc.protocol.command;
