package dev.torc.client;

/** The failure of a request. Only after {@link Uncertain} may a write have happened. */
public abstract sealed class TorcException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private TorcException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Whether the request may have changed data, or may still do so. */
  public final boolean mayBeApplied() {
    return this instanceof Uncertain;
  }

  /** The cluster did not serve the request in time, or the client is closed. Nothing was applied. */
  public static final class Unavailable extends TorcException {
    private static final long serialVersionUID = 1;

    /** The cause may be null. */
    public Unavailable(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The client has too many open requests, and has not sent this one. */
  public static final class Overloaded extends TorcException {
    private static final long serialVersionUID = 1;

    /** The message names the limit. */
    public Overloaded(String message) {
      super(message, null);
    }
  }

  /**
   * A node has answered with an error that a repetition would not change. Nothing was applied, unless a script has
   * returned an error of its own after its writes.
   */
  public static final class Rejected extends TorcException {
    private static final long serialVersionUID = 1;

    /** The error is the node's text, with its code. */
    public Rejected(String error) {
      super(error, null);
    }

    /** The first word of the error, such as {@code WRONGTYPE}. */
    public String code() {
      return TorcReply.codeOf(getMessage());
    }

    /** Whether a node answers so before it looks for the reply to an earlier attempt. */
    boolean isBeforeExecution() {
      return switch (code()) {
        case "NOAUTH", "NOPERM", "NOSCRIPT", "EXECABORT" -> true;
        default -> getMessage().equals("ERR Function not found") || getMessage().equals("ERR the client has left");
      };
    }

    /** Whether each node would refuse a login so. */
    boolean isFinal() {
      return !TorcReply.REFUSALS.contains(code()) && !getMessage().contains("max number of clients");
    }
  }

  /** A write was sent, and its outcome is not known. It may be applied now, later or never. */
  public static final class Uncertain extends TorcException {
    private static final long serialVersionUID = 1;

    /** The cause may be null. */
    public Uncertain(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
