/**
 * The table of all commands, with names, arity, keys, flags and documentation. The parser, the replies of {@code
 * COMMAND} and {@code docs/reference/commands.md} are built from it.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.table.CommandTable},
 * {@link dev.torc.protocol.command.table.CommandParser}.
 */
package dev.torc.protocol.command.table;
