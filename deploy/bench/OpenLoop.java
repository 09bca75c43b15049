import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/**
 * Sends GETs and SETs at a steady rate. No request waits for the reply to an earlier one, so the rate stays the same if
 * the server is slow. The latency of a request counts from when it was due.
 *
 * <p>
 * The arguments are the ports with commas, the number of keys, the bytes of a value, and a file for the latency of each
 * request. Each line of the input begins a phase, and has its requests a second and its name. When a phase has ended
 * and has all its replies, the program prints a line for each command.
 */
public class OpenLoop {
  private static final int CONNECTIONS = 12;
  private static final long PATIENCE_NANOS = 60_000_000_000L;

  private final List<Connection> connections = new ArrayList<>();
  private final Selector selector = Selector.open();
  private final PrintWriter samples;
  /** Null at the end of the input. */
  private volatile Phase phase;
  /** The phase of the latest request; null after the last one. */
  private volatile Phase sending;

  private record Phase(String name, long everyNanos, long beginNanos, Replies gets, Replies sets) {}

  private record Request(Replies replies, long dueNanos) {}

  /** The replies to one command in one phase. */
  private static final class Replies {
    final String phase;
    final String command;
    final LongStream.Builder tookNanos = LongStream.builder();
    final StringBuilder firstError = new StringBuilder();
    int errors;

    Replies(String phase, String command) {
      this.phase = phase;
      this.command = command;
    }

    void print(double seconds) {
      long[] took = tookNanos.build().sorted().toArray();
      var line = new StringBuilder(phase + "\t" + command + "\t" + seconds + "\t" + took.length + "\t" + errors);
      for (double part : new double[] {0.5, 0.99, 0.999, 1}) {
        int rank = Math.min((int) (took.length * part), took.length - 1);
        line.append('\t').append(rank < 0 ? Double.NaN : took[rank] / 1e6);
      }
      System.out.println(line + "\t" + firstError.toString().strip());
    }
  }

  private final class Connection {
    final SocketChannel channel;
    final ByteBuffer in = ByteBuffer.allocateDirect(1 << 16);
    final Queue<Request> open = new ConcurrentLinkedQueue<>();
    /** The bytes that the current reply has so far, and the line ends that it lacks. Values have none of their own. */
    int bytes;
    int lines;
    boolean isError;

    Connection(int port) throws IOException {
      channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ, this);
    }

    void read() throws IOException {
      if (channel.read(in.clear()) < 0) {
        throw new IOException("the server has closed a connection");
      }
      long now = System.nanoTime();
      for (in.flip(); in.hasRemaining();) {
        byte next = in.get();
        if (++bytes == 1) {
          lines = next == '$' ? 2 : 1;
          isError = next == '-';
        } else if (bytes == 2 && next == '-') {
          // An absent key has no second line.
          lines = 1;
        }
        if (isError && open.element().replies().errors == 0) {
          open.element().replies().firstError.append((char) next);
        }
        if (next == '\n' && --lines == 0) {
          bytes = 0;
          note(open.element(), now);
          open.remove();
        }
      }
    }

    void note(Request request, long now) {
      var replies = request.replies();
      if (isError) {
        replies.errors++;
        return;
      }
      replies.tookNanos.add(now - request.dueNanos());
      if (samples != null) {
        samples.printf(Locale.ROOT, "%.4f\t%s\t%.3f\t%s%n", request.dueNanos() / 1e9, replies.command,
            (now - request.dueNanos()) / 1e6, replies.phase);
      }
    }
  }

  private OpenLoop(String[] ports, String samplesFile) throws IOException {
    for (int i = 0; i < CONNECTIONS; i++) {
      connections.add(new Connection(Integer.parseInt(ports[i % ports.length])));
    }
    samples = samplesFile.isEmpty() ? null : new PrintWriter(samplesFile, US_ASCII);
  }

  public static void main(String[] arguments) throws Exception {
    new OpenLoop(arguments[0].split(","), arguments[3]).run(Integer.parseInt(arguments[1]),
        Integer.parseInt(arguments[2]));
  }

  private void run(int keys, int bytes) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    System.out.println("ready");
    sending = phase = parse(input.readLine());
    var sender = start(() -> send(keys, bytes));
    var receiver = start(() -> receive(sender));
    try (var printer = Executors.newSingleThreadExecutor()) {
      while (phase != null) {
        var ended = phase;
        var line = input.readLine();
        phase = line == null ? null : parse(line);
        double seconds = (System.nanoTime() - ended.beginNanos()) / 1e9;
        printer.execute(() -> print(ended, seconds));
      }
    }
    receiver.join();
    if (samples != null) {
      samples.close();
    }
  }

  private void print(Phase ended, double seconds) {
    while (isOpen(ended)) {
      LockSupport.parkNanos(10_000_000);
    }
    ended.gets().print(seconds);
    ended.sets().print(seconds);
  }

  /** The earlier phases have all their replies. So an open request of this one is the first of its connection. */
  private boolean isOpen(Phase ended) {
    return sending instanceof Phase latest && latest.beginNanos() <= ended.beginNanos()
        || connections.stream().anyMatch(connection -> connection.open.peek() instanceof Request first
            && (first.replies() == ended.gets() || first.replies() == ended.sets()));
  }

  private static Phase parse(String line) {
    var words = line.split(" ", 2);
    return new Phase(words[1], 1_000_000_000L / Integer.parseInt(words[0]), System.nanoTime(),
        new Replies(words[1], "GET"), new Replies(words[1], "SET"));
  }

  private interface Work {
    void run() throws IOException;
  }

  private static Thread start(Work work) {
    return Thread.ofPlatform().start(() -> {
      try {
        work.run();
      } catch (IOException | RuntimeException failed) {
        System.err.println(failed);
        System.exit(1);
      }
    });
  }

  private void send(int keys, int bytes) throws IOException {
    var value = new StringBuilder("$" + bytes + "\r\n");
    ThreadLocalRandom.current().ints(bytes, '!', '~' + 1).forEach(value::appendCodePoint);
    var out = ByteBuffer.allocateDirect(bytes + 100);
    long dueNanos = System.nanoTime();
    long number = 0;
    for (var now = sending; now != null; sending = now = phase, number++) {
      var connection = connections.get((int) (number % CONNECTIONS));
      // GETs and SETs alternate, in time and on each connection. The names of the keys are those of redis-benchmark.
      boolean isSet = (number / CONNECTIONS + number) % 2 == 0;
      String key = "$16\r\nkey:" + Long.toString(1_000_000_000_000L + number * 7_919 % keys).substring(1) + "\r\n";
      String command = isSet ? "*3\r\n$3\r\nSET\r\n" + key + value + "\r\n" : "*2\r\n$3\r\nGET\r\n" + key;
      out.clear().put(command.getBytes(US_ASCII)).flip();
      dueNanos += now.everyNanos();
      connection.open.add(new Request(isSet ? now.sets() : now.gets(), dueNanos));
      while (System.nanoTime() < dueNanos) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      while (out.hasRemaining()) {
        connection.channel.write(out);
      }
    }
  }

  private void receive(Thread sender) throws IOException {
    long lastNanos = System.nanoTime();
    while (sender.isAlive() || connections.stream().anyMatch(connection -> !connection.open.isEmpty())) {
      if (selector.select(100) > 0) {
        lastNanos = System.nanoTime();
      } else if (System.nanoTime() - lastNanos > PATIENCE_NANOS) {
        throw new IOException("no reply for " + PATIENCE_NANOS / 1_000_000_000 + " s");
      }
      for (var ready : selector.selectedKeys()) {
        ((Connection) ready.attachment()).read();
      }
      selector.selectedKeys().clear();
    }
  }
}
