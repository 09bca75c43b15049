package dev.torc.compat.extreme;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An extreme command, and how it is sent.
 *
 * @param times how often each client sends it
 */
record ExtremeCase(List<String> words, Form form, int times, int clients) {
  private static final int MOST_BYTES = 16_000_000;
  private static final int MOST_SCRIPT_ARGUMENTS = 7_000;
  private static final int REPEATED_KEYS = 30_000;
  /** A long pipeline of costly commands may take minutes. Its client leaves before. */
  private static final int PIPELINE_MILLIS = 700;
  private static final int ANSWER_MILLIS = 60_000;

  enum Form {
    ALONE,
    PIPELINE,
    /** A pipeline whose replies are not read. */
    UNREAD,
    TRANSACTION,
    SCRIPT
  }

  static ExtremeCase of(Syntax command, RandomGenerator random) {
    // The purpose of these two commands is to pause or to end all clients.
    var words = switch (command.name()) {
      case "client|pause" -> List.of("CLIENT", "PAUSE", "0");
      case "shutdown" -> List.of("SHUTDOWN", "ABORT");
      default -> ExtremeWords.of(command, random);
    };
    var form = Form.values()[random.nextInt(Form.values().length)];
    long bytes = words.stream().mapToLong(word -> word.length() + 10).sum();
    int times = form == Form.ALONE ? 1 : Math.clamp(MOST_BYTES / bytes, 1, random.nextBoolean() ? 1 : 1_000);
    // A client cannot leave its transaction, and that may take a thousand round trips.
    int clients = random.nextInt(4) == 0 && (form != Form.TRANSACTION || times <= 100) ? 8 : 1;
    return new ExtremeCase(words, form == Form.SCRIPT && words.size() > MOST_SCRIPT_ARGUMENTS ? Form.ALONE : form,
        times, clients);
  }

  /** Commands that build large values. The node refuses most of their drawn cases before it runs them. */
  static List<ExtremeCase> directed() {
    var cases = new ArrayList<ExtremeCase>();
    int times = TestSize.of(50, 1_000);
    var fields = IntStream.range(0, TestSize.of(10_000, 60_000)).mapToObj(Integer::toString);
    var manyFields = Stream.concat(Stream.of("hset", "many-hash"), fields).toList();
    cases.add(new ExtremeCase(manyFields, Form.ALONE, 1, 1));
    for (var form : List.of(Form.PIPELINE, Form.TRANSACTION, Form.SCRIPT)) {
      int clients = form == Form.PIPELINE ? 8 : 1;
      cases.add(new ExtremeCase(List.of("setbit", "longest", "79999999", "1"), form, times, clients));
      cases.add(new ExtremeCase(List.of("append", "longest", "0"), form, times, clients));
      cases.add(new ExtremeCase(List.of("hset", "fat-hash", "0", "0".repeat(1_000_000)), form, 12, clients));
    }
    cases.add(withRepeatedKey("sintercard", "many-set"));
    cases.add(withRepeatedKey("zintercard", "many-sorted-set"));
    for (var script : ExtremeWords.SCRIPTS) {
      var keys = IntStream.range(0, 200).mapToObj(key -> "large:" + key);
      cases.add(new ExtremeCase(Stream.concat(Stream.of("eval", script, "200"), keys).toList(), Form.ALONE, 1, 1));
    }
    return cases;
  }

  private static ExtremeCase withRepeatedKey(String command, String key) {
    var words = Stream.concat(Stream.of(command, "" + REPEATED_KEYS), Collections.nCopies(REPEATED_KEYS, key).stream());
    return new ExtremeCase(words.toList(), Form.UNREAD, 20, 1);
  }

  /**
   * Each client closes its sending side behind the commands. The node then ends a command that waits, and closes the
   * connection when it has answered.
   *
   * @return the begin of what the first client has read
   */
  String send(int port) throws InterruptedException, ExecutionException {
    var bytes = request().getBytes(StandardCharsets.ISO_8859_1);
    var answers = new ArrayList<Future<String>>();
    try (var threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < clients; i++) {
        answers.add(threads.submit(() -> {
          try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoLinger(true, 0);
            threads.execute(() -> write(socket, bytes));
            return read(socket);
          }
        }));
      }
      for (var answer : answers) {
        answer.get();
      }
    }
    return answers.getFirst().get();
  }

  private String request() {
    var command = RespSocket.command(words.toArray(String[]::new));
    return switch (form) {
      case ALONE -> command;
      case PIPELINE, UNREAD -> command.repeat(times);
      case TRANSACTION -> "MULTI\r\n" + command.repeat(times) + "EXEC\r\n";
      case SCRIPT -> RespSocket.command(Stream.concat(
          Stream.of("EVAL", "local t={} for i=1," + times + " do t[i]=redis.pcall(unpack(ARGV)) end return t", "0"),
          words.stream()).toArray(String[]::new));
    };
  }

  private static void write(Socket socket, byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
    } catch (IOException closed) {
      // The node has refused the rest, or the client has left.
    }
  }

  private String read(Socket socket) throws IOException {
    if (form == Form.UNREAD) {
      Eventually.pass(Duration.ofMillis(words.size() == 1 || times == 1 && clients == 1 ? 20 : PIPELINE_MILLIS / 3));
      return "";
    }
    boolean leaves = form == Form.PIPELINE && times > 1;
    long endNanos = System.nanoTime() + 1_000_000L * PIPELINE_MILLIS;
    socket.setSoTimeout(leaves ? PIPELINE_MILLIS : ANSWER_MILLIS);
    var begin = new StringBuilder();
    var buffer = new byte[1 << 16];
    try {
      for (int read = 0; read >= 0
          && !(leaves && System.nanoTime() - endNanos > 0); read = socket.getInputStream().read(buffer)) {
        var text = new String(buffer, 0, begin.length() < 100 ? read : 0, StandardCharsets.ISO_8859_1);
        begin.append(text.replace("+QUEUED\r\n", ""));
      }
    } catch (SocketTimeoutException silent) {
      if (!leaves) {
        throw silent;
      }
    } catch (IOException reset) {
      begin.append(" (closed)");
    }
    return begin.substring(0, Math.min(100, begin.length())).replace("\r\n", " ");
  }

  @Override
  public String toString() {
    var first = words.stream().limit(8)
        .map(word -> word.length() > 40 ? word.substring(0, 20).strip() + "…(" + word.length() + ")" : word).toList();
    return form + " ×" + times + " from " + clients + ": " + String.join(" ", first) + " (" + words.size() + " words)";
  }
}
