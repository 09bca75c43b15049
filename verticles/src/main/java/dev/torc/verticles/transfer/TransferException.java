package dev.torc.verticles.transfer;

/** An import or an export cannot go on. The message is one line for the operator. */
public final class TransferException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TransferException(String line) {
    super(line);
  }

  public TransferException(String line, Throwable cause) {
    super(line, cause);
  }
}
