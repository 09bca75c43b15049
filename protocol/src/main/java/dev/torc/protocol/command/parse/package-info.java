/**
 * What the parsers of all commands share. A parser turns the words of a request into a typed command, or into the error
 * that Redis returns for them.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.parse.Parsing}, {@link dev.torc.protocol.command.parse.Words}.
 */
package dev.torc.protocol.command.parse;
