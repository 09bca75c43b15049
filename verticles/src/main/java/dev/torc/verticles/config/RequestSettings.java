package dev.torc.verticles.config;

import dev.torc.verticles.config.file.Settings;

/**
 * The time limits of a request.
 *
 * @param timeoutMillis the time after which it is answered with an error
 * @param maxTimeoutMillis the longest timeout that a request may ask for; other time limits are longer than this
 * @param speculateAfterMillis the time after which a read asks one more replica
 * @param maxInFlight requests in progress for each event loop; further ones wait
 * @param scriptMillis the time after which a script is stopped
 */
public record RequestSettings(long timeoutMillis, long maxTimeoutMillis, long speculateAfterMillis, int maxInFlight,
    long scriptMillis) {
  private static final long LONGEST_MILLIS = 600_000;

  public RequestSettings {
    Allowed.millis("torc.request.timeout", timeoutMillis, 10, LONGEST_MILLIS);
    Allowed.millis("torc.request.max-timeout", maxTimeoutMillis, timeoutMillis, LONGEST_MILLIS);
    Allowed.millis("torc.request.speculate-after", speculateAfterMillis, 0, timeoutMillis);
    Allowed.count("torc.request.max-in-flight", maxInFlight, 1, 10_000_000);
    Allowed.millis("torc.request.script-timeout", scriptMillis, 10, LONGEST_MILLIS);
  }

  static RequestSettings from(Settings settings) {
    return new RequestSettings(settings.millis("torc.request.timeout"), settings.millis("torc.request.max-timeout"),
        settings.millis("torc.request.speculate-after"), settings.count("torc.request.max-in-flight"),
        settings.millis("torc.request.script-timeout"));
  }
}
