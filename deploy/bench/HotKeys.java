import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Clients that read or write, each with its own connection and one request at a time. A part of the requests uses one
 * key, and the others use random keys. Prints how many requests were answered, the number in a second, and the p50 and
 * p99 in milliseconds.
 *
 * <p>
 * Arguments: the ports with commas, {@code GET} or {@code SET}, and the percentage of requests for the one key. Then
 * the numbers of clients and of keys, the bytes of a value, and the seconds. Each port gets as many clients.
 */
class HotKeys {
  private record Client(OutputStream out, InputStream in) {
    static Client at(int port) throws IOException {
      var socket = new Socket("127.0.0.1", port);
      socket.setTcpNoDelay(true);
      return new Client(socket.getOutputStream(), new BufferedInputStream(socket.getInputStream()));
    }

    /** Sends a command and skips its reply, which must not be an error. */
    void call(String... words) throws IOException {
      var request = new StringBuilder("*" + words.length + "\r\n");
      for (var word : words) {
        request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      out.write(request.toString().getBytes(StandardCharsets.US_ASCII));
      var reply = line();
      if (reply.startsWith("-")) {
        throw new IOException(reply);
      }
      if (reply.startsWith("$") && !reply.equals("$-1")) {
        in.skipNBytes(Integer.parseInt(reply.substring(1)) + 2);
      }
    }

    private String line() throws IOException {
      var line = new StringBuilder();
      for (int c = in.read(); c != '\n'; c = in.read()) {
        if (c < 0) {
          throw new IOException("the server closed the connection");
        }
        line.append((char) c);
      }
      return line.toString().strip();
    }
  }

  public static void main(String[] arguments) throws Exception {
    var ports = Arrays.stream(arguments[0].split(",")).mapToInt(Integer::parseInt).toArray();
    boolean isRead = arguments[1].equals("GET");
    int percent = Integer.parseInt(arguments[2]);
    int clients = Integer.parseInt(arguments[3]);
    int keys = Integer.parseInt(arguments[4]);
    var value = "v".repeat(Integer.parseInt(arguments[5]));
    long startNanos = System.nanoTime();
    long endNanos = startNanos + Long.parseLong(arguments[6]) * 1_000_000_000;
    var times = new ArrayList<List<Long>>();
    var threads = new ArrayList<Thread>();
    for (int i = 0; i < clients; i++) {
      var client = Client.at(ports[i % ports.length]);
      var random = new SplittableRandom(i);
      var own = new ArrayList<Long>();
      times.add(own);
      threads.add(new Thread(() -> {
        try {
          while (System.nanoTime() < endNanos) {
            var key = "key:" + (random.nextInt(100) < percent ? 0 : random.nextInt(keys));
            long begunNanos = System.nanoTime();
            if (isRead) {
              client.call("GET", key);
            } else {
              client.call("SET", key, value);
            }
            own.add(System.nanoTime() - begunNanos);
          }
        } catch (IOException failure) {
          System.err.println("HotKeys: " + failure.getMessage());
          System.exit(1);
        }
      }));
    }
    threads.forEach(Thread::start);
    for (var thread : threads) {
      thread.join();
    }
    var all = times.stream().flatMap(List::stream).mapToLong(Long::longValue).sorted().toArray();
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    System.out.printf("%d %.0f %.3f %.3f%n", all.length, all.length / seconds, all[all.length / 2] / 1e6,
        all[all.length * 99 / 100] / 1e6);
  }
}
