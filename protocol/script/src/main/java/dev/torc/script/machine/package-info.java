/**
 * Runs the code of a script. {@link dev.torc.script.machine.Machine} executes its instructions. It keeps the calls of
 * the script in objects of its own, not on Java's stack, so a recursion ends with Lua's error, and a coroutine needs no
 * thread.
 *
 * <p>
 * Read first: {@link dev.torc.script.machine.Machine}, {@link dev.torc.script.machine.Arguments}.
 */
package dev.torc.script.machine;
