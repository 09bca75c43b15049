package dev.torc.script.code;

/** The limit of compiled code, which can be forty times as large as its text. */
public enum CodeLimit {
  /** For code that a client sends. */
  NEW,
  /** For code that a node has accepted before. An earlier release may have stored more than the limit. */
  NONE;

  private static final long MAX_BYTES = 64 << 20;
  public static final String EXCEEDED = "the compiled code needs more than " + MAX_BYTES + " bytes";

  /** @param bytes as {@link Prototype#codeBytes} estimates them */
  public boolean allows(long bytes) {
    return this == NONE || bytes <= MAX_BYTES;
  }
}
