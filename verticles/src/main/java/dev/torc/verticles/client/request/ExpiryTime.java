package dev.torc.verticles.client.request;

import dev.torc.cluster.version.Content;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.verticles.time.SystemClock;

/** Converts the expiry of a command to wall time. */
public final class ExpiryTime {
  private ExpiryTime() {}

  /**
   * Unix milliseconds, which may be negative if the command allows it. {@link Content#NEVER} if there is no expiry, or
   * if the old one is kept.
   */
  public static long at(Expiry expiry) {
    return switch (expiry) {
      case Expiry.Never never -> Content.NEVER;
      case Expiry.KeepTtl keep -> Content.NEVER;
      case Expiry.At at -> at.unixMillis();
      case Expiry.In in -> SystemClock.wallMillis() + in.millis();
    };
  }
}
