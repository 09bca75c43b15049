/**
 * What a script needs from the code that runs it, and how a run can end.
 *
 * <p>
 * Read first: {@link dev.torc.script.host.ScriptHost}.
 */
package dev.torc.script.host;
