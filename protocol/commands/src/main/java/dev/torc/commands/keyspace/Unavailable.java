package dev.torc.commands.keyspace;

/**
 * A keyspace must fetch before it can answer. The exception passes through commands, scripts and the runner, and the
 * request runs again later. It has no stack trace, because it is no fault.
 */
public class Unavailable extends RuntimeException {
  private static final long serialVersionUID = 1;

  public Unavailable() {
    super(null, null, false, false);
  }
}
