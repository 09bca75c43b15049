package dev.torc.protocol.command.option;

/** The unit and the origin of an expiry time in a reply. */
public enum TtlForm {
  /** TTL: seconds from now, rounded. */
  SECONDS_LEFT,
  /** PTTL: milliseconds from now. */
  MILLIS_LEFT,
  /** EXPIRETIME: Unix time in seconds, rounded. */
  UNIX_SECONDS,
  /** PEXPIRETIME: Unix time in milliseconds. */
  UNIX_MILLIS;

  /** The number for an expiry time in the future, rounded as in Redis. */
  public long figure(long expiryUnixMillis, long nowUnixMillis) {
    long left = Math.max(0, expiryUnixMillis - nowUnixMillis);
    return switch (this) {
      case SECONDS_LEFT -> (left + 500) / 1000;
      case MILLIS_LEFT -> left;
      case UNIX_SECONDS -> expiryUnixMillis / 1000 + (expiryUnixMillis % 1000 >= 500 ? 1 : 0);
      case UNIX_MILLIS -> expiryUnixMillis;
    };
  }
}
