import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Sends GETs and SETs at a steady rate, and prints their latencies. No request waits for the reply to an earlier one,
 * so the rate stays the same if the server is slow. The latency of a request counts from when it was due.
 *
 * <p>
 * The first argument has the ports of the connections, with commas. Then follow the number of keys, the bytes of a
 * value, and the requests in a second. The last two are the seconds of the warm-up and of the measurement. The keys
 * must exist.
 */
public class OpenLoop {
  private static final long PATIENCE_MILLIS = 30_000;

  private final List<Connection> connections = new ArrayList<>();
  private final Selector selector = Selector.open();
  private final long everyNanos;
  /** By the number of the request. Request n uses connection n mod the number of connections. */
  private final long[] tookNanos;
  private final long firstNanos;

  private final class Connection {
    final SocketChannel channel;
    final ByteBuffer in = ByteBuffer.allocateDirect(1 << 16);
    /** The request that the next reply answers. */
    int request;
    /** How many line ends that reply still lacks; 0 before its first byte. Values have none of their own. */
    int lines;

    Connection(int port) throws IOException {
      channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ, this);
      request = connections.size();
    }

    /** Returns the number of replies that have come. */
    int read() throws IOException {
      if (channel.read(in.clear()) < 0) {
        throw new IOException("the server has closed a connection");
      }
      long now = System.nanoTime();
      int replies = 0;
      for (in.flip(); in.hasRemaining();) {
        byte next = in.get();
        if (lines == 0 && next != (isSet(request) ? '+' : '$')) {
          throw new IOException("unexpected reply: " + (char) next + StandardCharsets.US_ASCII.decode(in));
        }
        lines = lines > 0 ? lines : isSet(request) ? 1 : 2;
        if (next == '\n' && --lines == 0) {
          tookNanos[request] = now - dueNanos(request);
          request += connections.size();
          replies++;
        }
      }
      return replies;
    }
  }

  private OpenLoop(String[] ports, int rate, int seconds) throws IOException {
    for (var port : ports) {
      connections.add(new Connection(Integer.parseInt(port)));
    }
    everyNanos = 1_000_000_000L / rate;
    tookNanos = new long[rate * seconds];
    firstNanos = System.nanoTime();
  }

  public static void main(String[] arguments) throws IOException {
    int[] numbers = Arrays.stream(arguments).skip(1).mapToInt(Integer::parseInt).toArray();
    int rate = numbers[2];
    var load = new OpenLoop(arguments[0].split(","), rate, numbers[3] + numbers[4]);
    Thread.ofPlatform().daemon().start(() -> load.send(numbers[0], "x".repeat(numbers[1])));
    load.receive();
    load.report(rate, rate * numbers[3], false);
    load.report(rate, rate * numbers[3], true);
  }

  private long dueNanos(int request) {
    return firstNanos + request * everyNanos;
  }

  /** GETs and SETs take turns, in time and on each connection. */
  private boolean isSet(int request) {
    return (request / connections.size() + request % connections.size()) % 2 == 0;
  }

  private void send(int keys, String value) {
    var out = ByteBuffer.allocateDirect(value.length() + 100);
    for (int request = 0; request < tookNanos.length; request++) {
      // The names are those of redis-benchmark.
      String key = "$16\r\nkey:" + Long.toString(1_000_000_000_000L + request * 7_919L % keys).substring(1) + "\r\n";
      String command = isSet(request)
          ? "*3\r\n$3\r\nSET\r\n" + key + "$" + value.length() + "\r\n" + value + "\r\n"
          : "*2\r\n$3\r\nGET\r\n" + key;
      out.clear().put(command.getBytes(StandardCharsets.US_ASCII)).flip();
      while (System.nanoTime() < dueNanos(request)) {
        LockSupport.parkNanos(dueNanos(request) - System.nanoTime());
      }
      try {
        while (out.hasRemaining()) {
          connections.get(request % connections.size()).channel.write(out);
        }
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  private void receive() throws IOException {
    for (int replies = 0; replies < tookNanos.length; selector.selectedKeys().clear()) {
      if (selector.select(PATIENCE_MILLIS) == 0) {
        throw new IOException("no reply for " + PATIENCE_MILLIS + " ms");
      }
      for (var ready : selector.selectedKeys()) {
        replies += ((Connection) ready.attachment()).read();
      }
    }
  }

  private void report(int rate, int first, boolean sets) {
    long[] took = IntStream.range(first, tookNanos.length).filter(request -> isSet(request) == sets)
        .mapToLong(request -> tookNanos[request]).sorted().toArray();
    System.out.printf("%6d a second  %s  p50 %7.3f ms  p99 %8.3f ms  p99.9 %8.3f ms  max %8.3f ms%n", rate,
        sets ? "SET" : "GET", took[took.length / 2] / 1e6, took[(int) (took.length * 0.99)] / 1e6,
        took[(int) (took.length * 0.999)] / 1e6, took[took.length - 1] / 1e6);
  }
}
