/**
 * The values of Lua. Nil is Java's null, a boolean is a {@link java.lang.Boolean}, and each number is a
 * {@link java.lang.Double}. Strings are bytes. {@link dev.torc.script.value.Memory} counts what the values of one run
 * need.
 *
 * <p>
 * Read first: {@link dev.torc.script.value.LuaTable}, {@link dev.torc.script.value.LuaString}.
 */
package dev.torc.script.value;
