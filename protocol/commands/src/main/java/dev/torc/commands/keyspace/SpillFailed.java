package dev.torc.commands.keyspace;

/** The disk has not taken the writes of a large command. The command ends, and writes nothing. */
public final class SpillFailed extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SpillFailed(String reason) {
    super(reason, null, false, false);
  }
}
