/**
 * Runs the scripts of EVAL, and the functions of FCALL. This package is what other modules use. The packages below it
 * are, from the text of a script to its result: {@code code}, {@code machine} and {@code library}.
 *
 * <p>
 * Read first: {@link dev.torc.script.Script}, {@link dev.torc.script.FunctionLibrary},
 * {@link dev.torc.script.host.ScriptHost}.
 */
package dev.torc.script;
