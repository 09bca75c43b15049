/**
 * From the text of a script to its code. One pass reads the text and writes instructions for a machine with registers.
 * The instructions and the choice of registers are those of Lua 5.1. So errors name the same lines and the same
 * variables as in Redis.
 *
 * <p>
 * Read first: {@link dev.torc.script.code.Parser}, {@link dev.torc.script.code.Opcode}.
 */
package dev.torc.script.code;
