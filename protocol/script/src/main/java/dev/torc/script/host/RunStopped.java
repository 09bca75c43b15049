package dev.torc.script.host;

/** The run has reached a limit. No code of the script can catch this. */
public final class RunStopped extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final End end;

  public RunStopped(End end, String reason) {
    super(reason, null, false, false);
    this.end = end;
  }

  public End end() {
    return end;
  }
}
