package dev.torc.script.host;

/** How a run of a script ended. */
public enum End {
  /** The script returned a value, which may be an error reply. */
  RETURNED,
  /** The script raised an error, or a called command did. */
  RAISED,
  /** {@link ScriptHost#isOver()} ended the run. */
  TIME,
  /** The run needed more memory than its limit. */
  MEMORY
}
