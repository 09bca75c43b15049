package dev.torc.script.code;

/** The limit of compiled code, which can be forty times as large as its text. */
public record CodeLimit(long maxBytes) {
  /** For code that a client sends. */
  public static final CodeLimit NEW = new CodeLimit(64 << 20);
  /** For code that a node has accepted before. An earlier release may have stored more than the limit. */
  public static final CodeLimit NONE = new CodeLimit(Long.MAX_VALUE);

  /** A node holds several amounts of this size at once. So new code gets at most the memory of one script. */
  public CodeLimit within(long scriptBytes) {
    return equals(NONE) ? this : new CodeLimit(Math.min(maxBytes, scriptBytes));
  }

  /** @param bytes as {@link Prototype#codeBytes} estimates them */
  public boolean allows(long bytes) {
    return bytes <= maxBytes;
  }

  public String error() {
    return "the compiled code needs more than " + maxBytes + " bytes"
        + (maxBytes < NEW.maxBytes ? " (setting: memory)" : "");
  }
}
