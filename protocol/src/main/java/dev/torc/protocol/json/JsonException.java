package dev.torc.protocol.json;

/** A text or a path is refused. The message is the error for the client. It has no stack trace. */
public final class JsonException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isTooLong;

  public JsonException(String error) {
    this(error, false);
  }

  private JsonException(String error, boolean isTooLong) {
    super(error, null, false, false);
    this.isTooLong = isTooLong;
  }

  static JsonException tooLong(int maxBytes) {
    return new JsonException("ERR the document would have more than " + maxBytes + " bytes (client.max-bulk)", true);
  }

  /** Whether Redis would have taken the text. */
  public boolean isTooLong() { return isTooLong; }
}
