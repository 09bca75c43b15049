package dev.torc.junit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * Ports below those that the system gives to outgoing connections. So the port of a stopped node stays free. The system
 * property {@code torc.test.ports} names another range, such as one for each process of a build.
 */
final class FreePorts {
  private static final String PROPERTY = "torc.test.ports";
  private static final Pattern RANGE = Pattern.compile("(\\d{4,5})-(\\d{4,5})");
  private static final int MOST_TRIES = 10_000;
  private static final Set<Integer> TAKEN = ConcurrentHashMap.newKeySet();

  private FreePorts() {}

  static int take() {
    var text = System.getProperty(PROPERTY, "20000-32000");
    var range = RANGE.matcher(text);
    int first = range.matches() ? Integer.parseInt(range.group(1)) : 0;
    int last = range.matches() ? Integer.parseInt(range.group(2)) : 0;
    if (first < 1_024 || first >= last || last > 65_535) {
      throw new IllegalArgumentException(
          PROPERTY + " = " + text + " is not allowed; allowed: a range within 1024-65535");
    }
    return ThreadLocalRandom.current().ints(MOST_TRIES, first, last + 1)
        .filter(port -> !TAKEN.contains(port) && isFree(port) && TAKEN.add(port)).findFirst()
        .orElseThrow(() -> new IllegalStateException("no port of " + text + " is free; set " + PROPERTY));
  }

  static void giveBack(int port) {
    TAKEN.remove(port);
  }

  private static boolean isFree(int port) {
    var address = InetAddress.getLoopbackAddress();
    try (var tcp = new ServerSocket(port, 1, address); var udp = new DatagramSocket(port, address)) {
      return tcp.isBound() && udp.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
