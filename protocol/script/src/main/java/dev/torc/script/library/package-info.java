/**
 * The libraries of a script: those of Lua 5.1 that Redis offers, and those that Redis adds. All runs share their
 * tables, which are read-only. What a script can change, such as the state of {@code math.random}, belongs to its
 * {@link dev.torc.script.library.RunState}.
 *
 * <p>
 * Read first: {@link dev.torc.script.library.Libraries}, {@link dev.torc.script.library.BaseLibrary}.
 */
package dev.torc.script.library;
