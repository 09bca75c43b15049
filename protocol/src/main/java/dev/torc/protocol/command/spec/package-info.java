/**
 * The description of one command: its name, arity, keys, flags and arguments. The rows of the command table have this
 * form.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.spec.CommandSpec}, {@link dev.torc.protocol.command.spec.CommandGroup}.
 */
package dev.torc.protocol.command.spec;
