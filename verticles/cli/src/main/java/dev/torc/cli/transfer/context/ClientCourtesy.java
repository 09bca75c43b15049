package dev.torc.cli.transfer.context;

import dev.torc.cli.local.Patience;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds out whether other clients use the cluster. It keeps asking for the list of connections. While they do, an
 * import has one small request open at a time, and pauses for as long as that has taken.
 */
public final class ClientCourtesy implements AutoCloseable {
  public static final int TIMES_SMALLER = 10;
  private static final long EACH_MILLIS = 500;
  /** Clients count as active until so many answers in a row have shown none. */
  private static final int QUIET_ANSWERS = 10;
  private static final Pattern NO_APPLICATION = Pattern.compile(" name=(torc|" + ClusterAccess.NAME
      + ") | cmd=(NULL|auth|hello|ping|info|kv\\.ring|(client|cluster|config|latency|slowlog)\\|\\S+) ");

  private final Patience patience = new Patience();
  private volatile int quietAnswers = QUIET_ANSWERS;

  public ClientCourtesy(NodeQuery seed) {
    Thread.ofPlatform().daemon().start(() -> watch(seed));
  }

  public boolean areClientsActive() {
    return quietAnswers < QUIET_ANSWERS;
  }

  private void watch(NodeQuery seed) {
    int quiet = QUIET_ANSWERS;
    do {
      try {
        quiet = hasActive(seed.text(List.of("CLIENT", "LIST"))) ? 0 : Math.min(QUIET_ANSWERS, quiet + 1);
      } catch (IOException | StartException unknown) {
        quiet = 0;
      }
      quietAnswers = quiet;
    } while (!patience.rest(EACH_MILLIS));
  }

  static boolean hasActive(String clients) {
    return clients.lines().anyMatch(line -> line.contains(" idle=0 ") && !NO_APPLICATION.matcher(line).find());
  }

  @Override
  public void close() {
    patience.end();
  }
}
