import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Sends GETs and SETs at a steady rate, and measures their latencies while many keys expire, while a node is repaired,
 * or while nodes join and leave. The latency of a request counts from when it was due. So a delay also counts for the
 * requests that had to wait for it.
 *
 * <p>
 * The scripts of this directory run this program. The first argument is the scenario: {@code expiry}, {@code repair},
 * {@code phases} or {@code fill}. The second one has the ports, with commas. The methods with the names
 * of the scenarios describe the other arguments.
 */
public class LatencyUnderLoad {
  private static final int BATCH = 100;
  private static final int MOST_REFUSED = 100;
  private static final long REFUSED_NANOS = 500_000_000;
  private static final int OTHER_KEYS = 10_000;
  /** The values are pieces of a text of this length. */
  private static final int RANDOM_CHARACTERS = 1 << 20;
  /** The warm-up has this many times as many requests, because Java compiles code after a number of calls. */
  private static final int WARMING = 5;
  private static volatile boolean warm;
  private static volatile boolean over;
  /** The error replies to the steady load. */
  private static final Queue<String> REFUSALS = new ConcurrentLinkedQueue<>();

  /** An error reply. */
  private static final class Refusal extends IOException {
    private static final long serialVersionUID = 1;

    Refusal(String reply) {
      super(reply);
    }
  }

  private record Request(boolean set, long dueNanos, long tookNanos) {}

  /** Times are nanoseconds of the steady clock. */
  private record Phase(String name, long from, long until) {}

  /**
   * The steady load on one node.
   *
   * @param everyNanos the time between two requests
   * @param isOver whether a request that is due at this time is not sent any more
   */
  private record Load(String prefix, int keys, String value, LongSupplier everyNanos, LongPredicate isOver) {}

  private static final class Connection implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    Connection(int port) throws IOException {
      socket = new Socket("127.0.0.1", port);
      socket.setTcpNoDelay(true);
      in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
      out = socket.getOutputStream();
    }

    void send(String commands) throws IOException {
      out.write(commands.getBytes(StandardCharsets.US_ASCII));
    }

    String line() throws IOException {
      var line = new StringBuilder();
      for (int next = in.read(); next != '\n'; next = in.read()) {
        if (next < 0) {
          throw new IOException("closed");
        }
        line.append((char) next);
      }
      return line.toString().strip();
    }

    /** Reads a reply, which must not be an error: a value, or nothing. */
    String expect() throws IOException {
      String line = line();
      if (line.startsWith("-")) {
        throw new Refusal(line);
      }
      if (!line.startsWith("$") || line.equals("$-1")) {
        return "";
      }
      int length = Integer.parseInt(line.substring(1));
      var value = new String(in.readNBytes(length), StandardCharsets.US_ASCII);
      in.skipNBytes(2);
      return value;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static String command(String... words) {
    var out = new StringBuilder("*" + words.length + "\r\n");
    for (var word : words) {
      out.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return out.toString();
  }

  /** Sends the SET of each key, through all nodes at once. */
  private static void load(int[] ports, int keys, IntFunction<String> set) throws InterruptedException {
    long begin = System.nanoTime();
    join(inParallel(ports.length, part -> {
      try (var connection = new Connection(ports[part])) {
        for (int i = part, refused = 0; i < keys;) {
          var batch = new StringBuilder();
          int first = i;
          int sent = 0;
          for (; sent < BATCH && i < keys; sent++, i += ports.length) {
            batch.append(set.apply(i));
          }
          connection.send(batch.toString());
          if (areTaken(sent, connection, refused)) {
            refused = 0;
          } else {
            refused++;
            i = first;
            LockSupport.parkNanos(REFUSED_NANOS);
          }
        }
      } catch (IOException failed) {
        throw new IllegalStateException(failed);
      }
    }));
    System.out.printf("loaded %d keys in %.0f s%n", keys, (System.nanoTime() - begin) / 1e9);
  }

  /** A disk that is slower than the load refuses writes for some time. Then the load repeats them. */
  private static boolean areTaken(int sent, Connection connection, int refusedBefore) throws IOException {
    boolean areTaken = true;
    for (int i = 0; i < sent; i++) {
      try {
        connection.expect();
      } catch (Refusal refused) {
        if (refusedBefore == MOST_REFUSED) {
          throw refused;
        }
        areTaken = false;
      }
    }
    return areTaken;
  }

  /** Sends the load to the first nodes, and adds each request to the list when the load is over. */
  private static Thread[] measure(int[] ports, int nodes, Load load, List<Request> all) {
    return inParallel(nodes, part -> {
      var done = measure(ports[part], load, part);
      synchronized (all) {
        all.addAll(done);
      }
    });
  }

  private static List<Request> measure(int port, Load load, int seed) {
    var done = new ArrayList<Request>();
    try (var connection = new Connection(port)) {
      int number = seed;
      // The connections do not send at the same moments.
      long first = System.nanoTime() + new Random(seed * 7_919L).nextLong(load.everyNanos().getAsLong());
      for (long due = first; !load.isOver().test(due); due += load.everyNanos().getAsLong(), number++) {
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        boolean set = number % 2 == 0;
        String key = key(load.prefix(), (number * 7919L + seed * 104_729L) % load.keys());
        connection.send(set ? command("SET", key, load.value()) : command("GET", key));
        try {
          connection.expect();
          done.add(new Request(set, due, System.nanoTime() - due));
        } catch (Refusal refused) {
          REFUSALS.add(refused.getMessage());
        }
      }
      return done;
    } catch (IOException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static Thread[] inParallel(int parts, IntConsumer work) {
    var threads = new Thread[parts];
    for (int i = 0; i < parts; i++) {
      int part = i;
      threads[i] = new Thread(() -> work.accept(part));
      threads[i].setUncaughtExceptionHandler((thread, failed) -> {
        failed.printStackTrace();
        System.exit(1);
      });
      threads[i].start();
    }
    return threads;
  }

  private static void join(Thread[] threads) throws InterruptedException {
    for (var thread : threads) {
      thread.join();
    }
  }

  /** The p99 latencies of GET and of SET, in milliseconds. */
  private static double[] report(List<Request> all, Phase phase) {
    var p99 = new double[2];
    for (int i = 0; i < 2; i++) {
      boolean set = i == 1;
      long[] took = all.stream().filter(request -> request.set() == set)
          .filter(request -> request.dueNanos() >= phase.from() && request.dueNanos() < phase.until())
          .mapToLong(Request::tookNanos).sorted().toArray();
      p99[i] = took.length == 0 ? Double.NaN : took[took.length * 99 / 100] / 1e6;
      System.out.printf("%-16s %s  %6d requests  p50 %7.3f ms  p99 %8.3f ms  p99.9 %8.3f ms  max %8.3f ms%n",
          phase.name(), set ? "SET" : "GET", took.length,
          took.length == 0 ? 0 : took[took.length / 2] / 1e6, p99[i],
          took.length == 0 ? 0 : took[(int) (took.length * 999L / 1_000)] / 1e6,
          took.length == 0 ? 0 : took[took.length - 1] / 1e6);
    }
    return p99;
  }

  public static void main(String[] arguments) throws Exception {
    int[] ports = Arrays.stream(arguments[1].split(",")).mapToInt(Integer::parseInt).toArray();
    var others = Arrays.copyOfRange(arguments, 2, arguments.length);
    switch (arguments[0]) {
      case "expiry" -> expiry(ports, others);
      case "repair" -> repair(ports, others);
      case "phases" -> phases(ports, others);
      case "fill" -> fill(ports, Integer.parseInt(others[0]), Integer.parseInt(others[1]));
      default -> throw new IllegalArgumentException(
          arguments[0] + " is not allowed; allowed: expiry, repair, phases or fill");
    }
    System.out.printf("%d requests failed%s%n", REFUSALS.size(),
        REFUSALS.isEmpty() ? "" : ", the first with " + REFUSALS.peek());
    System.exit(REFUSALS.isEmpty() ? 0 : 1);
  }

  // Phases that a script names.

  /**
   * Loads keys, warms the nodes up, and then keeps a steady load on them. Each line of the standard input ends a phase
   * and has its name. The end of the input ends the run. A phase without a name is not reported.
   *
   * @param arguments keys, bytes of a value, requests a second, seconds of the warm-up, and possibly a file for the
   *   latency of each request
   */
  private static void phases(int[] ports, String[] arguments) throws Exception {
    int keys = Integer.parseInt(arguments[0]);
    int bytes = Integer.parseInt(arguments[1]);
    long every = 1_000_000_000L / Integer.parseInt(arguments[2]) * ports.length;
    fill(ports, keys, bytes);
    var all = new ArrayList<Request>();
    var load = measure(ports, ports.length,
        new Load("key:", keys, randomText(bytes), () -> warm ? every : every / WARMING, due -> over), all);
    Thread.sleep(1_000L * Integer.parseInt(arguments[3]));
    warm = true;
    System.out.println("warm");
    var phases = new ArrayList<Phase>();
    long from = System.nanoTime();
    for (int next = System.in.read(); next >= 0; next = System.in.read()) {
      var name = new StringBuilder();
      for (; next != '\n'; next = System.in.read()) {
        name.append((char) next);
      }
      long now = System.nanoTime();
      if (!name.isEmpty()) {
        phases.add(new Phase(name.toString(), from, now));
      }
      from = now;
    }
    over = true;
    join(load);
    if (arguments.length > 4) {
      write(all, Path.of(arguments[4]), phases);
    }
    double before = 0;
    for (var phase : phases) {
      double p99 = worst(report(all, phase));
      System.out.printf("%-16s %.1f s%s%n", phase.name(), (phase.until() - phase.from()) / 1e9,
          before == 0 ? "" : String.format(", p99 is %.2f times that of the phase before", p99 / before));
      before = p99;
    }
  }

  /** Writes so many keys with values of this size. They have the names that redis-benchmark uses. */
  private static void fill(int[] ports, int keys, int bytes) throws InterruptedException {
    String text = randomText(bytes + RANDOM_CHARACTERS);
    for (int port : ports) {
      awaitReady(port);
    }
    int[] order = bySlot(keys);
    load(ports, keys, i -> {
      int from = (int) (i * 7_919L % RANDOM_CHARACTERS);
      return command("SET", key("key:", order[i]), text.substring(from, from + bytes));
    });
  }

  /** The number has twelve digits. */
  private static String key(String prefix, long number) {
    return prefix + Long.toString(1_000_000_000_000L + number).substring(1);
  }

  /** The numbers of the keys in the order of their slots. The nodes then need few compactions for the load. */
  private static int[] bySlot(int keys) {
    return IntStream.range(0, keys).mapToLong(i -> (long) slot(key("key:", i)) << 32 | i).sorted()
        .mapToInt(it -> (int) it).toArray();
  }

  /** CRC16 (XMODEM) of a key without a hash tag, as in Redis Cluster. */
  private static int slot(String key) {
    int crc = 0;
    for (int i = 0; i < key.length(); i++) {
      crc ^= key.charAt(i) << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
      }
    }
    return crc & 0x3fff;
  }

  /** A text that the storage hardly compresses. So the bytes on disk are those of the values. */
  private static String randomText(int characters) {
    var random = new Random(1);
    var text = new StringBuilder(characters);
    while (text.length() < characters) {
      text.append((char) random.nextInt('!', '~' + 1));
    }
    return text.toString();
  }

  // The expiry of many keys.

  /**
   * Loads keys that expire at the same moment. The phases are: before that moment, while the keys are reclaimed, and
   * later.
   *
   * @param arguments keys, requests a second, seconds of each phase, and seconds until the keys are loaded
   */
  private static void expiry(int[] ports, String[] arguments) throws InterruptedException {
    int keys = Integer.parseInt(arguments[0]);
    int rate = Integer.parseInt(arguments[1]);
    int seconds = Integer.parseInt(arguments[2]);
    int loadSeconds = Integer.parseInt(arguments[3]);
    long atSeconds = System.currentTimeMillis() / 1_000 + loadSeconds + seconds;
    String at = Long.toString(atSeconds);
    // In a cluster that has run for some time, Java has compiled the code that removes keys.
    load(ports, keys / 10, i -> command("SET", "early:" + i, "x".repeat(100), "EX", "1"));
    load(ports, keys, i -> command("SET", "expiring:" + i, "x".repeat(100), "EXAT", at));
    long atNanos = System.nanoTime() + atSeconds * 1_000_000_000L - System.currentTimeMillis() * 1_000_000L;
    if (atNanos - System.nanoTime() < seconds * 500_000_000L) {
      throw new IllegalStateException("the load took too long for LOAD_SECONDS = " + loadSeconds);
    }
    long every = 1_000_000_000L / (rate / ports.length);
    long end = atNanos + 3L * seconds * 1_000_000_000L;
    var all = new ArrayList<Request>();
    join(measure(ports, ports.length, new Load("other:", OTHER_KEYS, "y".repeat(100), () -> every, due -> due >= end),
        all));
    double before = worst(report(all, new Phase("before", Long.MIN_VALUE, atNanos)));
    for (int phase = 0; phase < 3; phase++) {
      String name = phase * seconds + " to " + (phase + 1) * seconds + " s after";
      long phaseNanos = atNanos + phase * seconds * 1_000_000_000L;
      double after = worst(report(all, new Phase(name, phaseNanos, phaseNanos + seconds * 1_000_000_000L)));
      System.out.printf("%-16s p99 is %.2f times that before%n", name, after / before);
    }
    try (var connection = new Connection(ports[0])) {
      connection.send(command("DBSIZE"));
      System.out.printf("%s keys are not removed yet, with those of the load%n", connection.line().substring(1));
    } catch (IOException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static double worst(double[] p99) {
    return Math.max(p99[0], p99[1]);
  }

  // The repair of a node.

  /**
   * The load goes to the first two of three nodes. The third node is started again, and then twice again without its
   * disk. The run ends when that node has caught up.
   *
   * @param arguments keys, bytes of a value, requests a second, seconds before the repair, seconds for the repair, two
   *   pipes, and possibly a file for the latency of each request. The first pipe asks for a restart of the third node,
   *   and the second one confirms it.
   */
  private static void repair(int[] ports, String[] arguments) throws Exception {
    int keys = Integer.parseInt(arguments[0]);
    String value = "x".repeat(Integer.parseInt(arguments[1]));
    long every = 1_000_000_000L / (Integer.parseInt(arguments[2]) / 2);
    long phaseMillis = 1_000L * Integer.parseInt(arguments[3]);
    long repairNanos = 1_000_000_000L * Integer.parseInt(arguments[4]);
    for (int port : ports) {
      awaitReady(port);
    }
    load(ports, keys, i -> command("SET", key("key:", i), value));
    var all = new ArrayList<Request>();
    var load = measure(ports, 2, new Load("key:", keys, value, () -> warm ? every : every / WARMING, due -> over), all);
    Thread.sleep(phaseMillis * 2);
    warm = true;
    Thread.sleep(phaseMillis);
    var phases = new ArrayList<Phase>();
    long from = System.nanoTime();
    Thread.sleep(phaseMillis);
    long killed = restart(arguments);
    phases.add(new Phase("before", from, killed));
    long back = awaitNanos(ports[2], false, killed + repairNanos);
    Thread.sleep(phaseMillis);
    for (String name : List.of("repair", "another")) {
      long wiped = restart(arguments);
      if (phases.size() == 1) {
        phases.add(new Phase("restarted", back, wiped));
      }
      long started = awaitNanos(ports[2], true, wiped + repairNanos);
      long whole = awaitNanos(ports[2], false, started + repairNanos);
      phases.add(new Phase(name, started, whole));
      Thread.sleep(phaseMillis);
    }
    phases.add(new Phase("after", System.nanoTime() - phaseMillis * 1_000_000, System.nanoTime()));
    over = true;
    join(load);
    if (arguments.length > 7) {
      write(all, Path.of(arguments[7]), phases);
    }
    var p99 = phases.stream().map(phase -> report(all, phase)).toList();
    for (int i = 1; i < phases.size(); i++) {
      var phase = phases.get(i);
      System.out.printf("%-16s %.1f s, p99 beside before: %s, beside after: %s%n", phase.name(),
          (phase.until() - phase.from()) / 1e9, ratios(p99.get(i), p99.get(0)),
          ratios(p99.get(i), p99.get(p99.size() - 1)));
    }
  }

  private static String ratios(double[] p99, double[] other) {
    return String.format("GET %.2f, SET %.2f", p99[0] / other[0], p99[1] / other[1]);
  }

  /** What the node reports about catching up; empty while it does not answer. */
  private static String catchingUp(int port) {
    try (var connection = new Connection(port)) {
      connection.send(command("INFO", "torc"));
      return connection.expect().lines().filter(line -> line.startsWith("catching_up:")).findFirst().orElse("")
          .substring("catching_up:".length()).strip();
    } catch (IOException | StringIndexOutOfBoundsException notThere) {
      return "";
    }
  }

  /** The time when the node first reported that it catches up, or that it no longer does. */
  private static long awaitNanos(int port, boolean catchesUp, long untilNanos) throws InterruptedException {
    for (String said = catchingUp(port); said.isEmpty() || said.equals("no") == catchesUp; said = catchingUp(port)) {
      if (System.nanoTime() > untilNanos) {
        throw new IllegalStateException("the node on port " + port + " says of catching up: " + said);
      }
      Thread.sleep(100);
    }
    return System.nanoTime();
  }

  /** Waits until a node answers requests. */
  private static void awaitReady(int port) throws InterruptedException {
    for (long until = System.nanoTime() + 60_000_000_000L; System.nanoTime() < until; Thread.sleep(100)) {
      try (var connection = new Connection(port)) {
        connection.send(command("GET", "key:0"));
        connection.expect();
        return;
      } catch (IOException notYet) {
        // The node is starting, or has not met the others.
      }
    }
    throw new IllegalStateException("the node on port " + port + " does not serve");
  }

  /** Has the third node killed and started again. Returns the time when it was killed. */
  private static long restart(String[] arguments) throws IOException {
    long killed = System.nanoTime();
    Files.writeString(Path.of(arguments[5]), "now\n");
    Files.readString(Path.of(arguments[6]));
    return killed;
  }

  /**
   * Writes each phase with its name, begin and end, in seconds of the machine's steady clock. Then it writes each
   * request: when it was due, its kind, and its milliseconds.
   */
  private static void write(List<Request> all, Path file, List<Phase> phases) throws IOException {
    var lines = new ArrayList<String>();
    phases.forEach(
        phase -> lines.add(String.format("%s %.4f %.4f", phase.name(), phase.from() / 1e9, phase.until() / 1e9)));
    all.forEach(request -> lines.add(String.format("%.4f %s %.3f", request.dueNanos() / 1e9,
        request.set() ? "SET" : "GET", request.tookNanos() / 1e6)));
    Files.write(file, lines);
  }
}
