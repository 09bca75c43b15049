package dev.torc.verticles.security;

import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warnings that strangers can cause as often as they like. In each minute, a text is written once, and at most
 * {@link #MOST_LINES} texts are written. For any thread.
 */
public final class RefusalLog implements Shareable {
  static final int MOST_LINES = 5;
  static final long PERIOD_MILLIS = 60_000;
  private static final int LONGEST = 500;

  private final Logger log;
  private final Set<String> written = new HashSet<>();
  private long endMillis = Long.MIN_VALUE;

  public RefusalLog(Logger log) {
    this.log = log;
  }

  /** The instance of a class that all event loops of a node share. */
  public static RefusalLog of(Vertx vertx, Class<?> writer) {
    return vertx.sharedData().<String, RefusalLog>getLocalMap(RefusalLog.class.getName())
        .computeIfAbsent(writer.getName(), name -> new RefusalLog(LoggerFactory.getLogger(name)));
  }

  /** @param text may contain what a stranger has sent */
  public void warn(String text) {
    warn(text, text);
  }

  /** @param kind all texts of one kind count as the same text */
  public void warn(String kind, String text) {
    var line = text.substring(0, Math.min(text.length(), LONGEST)).replaceAll("\\p{Cntrl}", "?");
    if (isDue(kind, SystemClock.now().steadyMillis())) {
      log.warn("{}. For a minute, repetitions are not logged", line);
    } else {
      log.debug("{}", line);
    }
  }

  /**
   * Logs the failure of a connection. Only a failure of TLS is a warning.
   *
   * @param other the other end, without a port that changes with each connection
   */
  public void onFailure(String other, Throwable failure) {
    TlsFailure.reason(failure).ifPresentOrElse(why -> warn("the TLS handshake with " + other + " failed: " + why),
        () -> log.debug("connection with {}: {}", other, failure.toString()));
  }

  synchronized boolean isDue(String kind, long nowMillis) {
    if (nowMillis >= endMillis) {
      endMillis = nowMillis + PERIOD_MILLIS;
      written.clear();
    }
    return written.size() < MOST_LINES && written.add(kind);
  }
}
