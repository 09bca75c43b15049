package dev.torc.verticles.backup;

/** A backup cannot be made or read. The message is for the operator. */
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isTransient;

  public BackupException(String message) {
    this(message, null);
  }

  public BackupException(String message, Throwable cause) {
    this(message, cause, false);
  }

  BackupException(String message, Throwable cause, boolean isTransient) {
    super(message, cause);
    this.isTransient = isTransient;
  }

  /** Whether the target is unreachable or overloaded. That says nothing about its content. */
  boolean isTransient() {
    return isTransient;
  }
}
