package dev.torc.verticles.config;

import dev.torc.protocol.command.parse.data.KvOptions;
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

  public RequestSettings {
    Allowed.millis("torc.request.timeout", timeoutMillis, 10, KvOptions.MOST_TIMEOUT_MILLIS);
    Allowed.millis("torc.request.max-timeout", maxTimeoutMillis, timeoutMillis, KvOptions.MOST_TIMEOUT_MILLIS);
    Allowed.millis("torc.request.speculate-after", speculateAfterMillis, 0, timeoutMillis);
    Allowed.count("torc.request.max-in-flight", maxInFlight, 1, 10_000_000);
    Allowed.millis("torc.request.script-timeout", scriptMillis, 10, KvOptions.MOST_TIMEOUT_MILLIS);
  }

  static RequestSettings from(Settings settings) {
    return new RequestSettings(settings.millis("torc.request.timeout"), settings.millis("torc.request.max-timeout"),
        settings.millis("torc.request.speculate-after"), settings.count("torc.request.max-in-flight"),
        settings.millis("torc.request.script-timeout"));
  }
}
