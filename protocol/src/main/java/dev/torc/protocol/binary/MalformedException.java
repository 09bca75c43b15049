package dev.torc.protocol.binary;

/** Bytes that are truncated, forged, or of an unsupported version. It is caught in one place for each socket. */
public final class MalformedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedException(String message) {
    super(message, null, false, false);
  }
}
