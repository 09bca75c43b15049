/**
 * What a client's node sends to an executor, how the executor runs it, and what it answers. A program is one command,
 * one script or one transaction. A run has no effect but its writes to the keyspace and its result, so it can be
 * repeated.
 *
 * <p>
 * Read first: {@link dev.torc.commands.program.Program}, {@link dev.torc.commands.program.ProgramRunner}.
 */
package dev.torc.commands.program;
