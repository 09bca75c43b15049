package dev.torc.verticles.backup.archive;

/** A backup cannot be made or read. The message is for the operator. */
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What the failure says about the target. */
  public enum Kind {
    /** It is unreachable or overloaded, so the same call may succeed soon. */
    OUTAGE,
    /** It answers, and a piece is missing or wrong. */
    DAMAGE,
    /** A download has ended for a reason that says nothing about the content. The next one may continue it. */
    INTERRUPTION,
    OTHER
  }

  private final Kind kind;

  public BackupException(String message) {
    this(message, null);
  }

  public BackupException(String message, Throwable cause) {
    this(message, cause, Kind.OTHER);
  }

  BackupException(String message, Throwable cause, Kind kind) {
    super(message, cause);
    this.kind = kind;
  }

  public static BackupException damage(String message) {
    return new BackupException(message, null, Kind.DAMAGE);
  }

  public Kind kind() {
    return kind;
  }
}
