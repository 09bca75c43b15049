import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that take a lock and release it, each with its own connection and each time on a random key. Prints how many
 * locks were taken and released, the number in a second, and the p50 and p99 of both steps together.
 *
 * <p>
 * Arguments: the protocol ({@code redis} or {@code etcd}), the ports with commas, the number of clients, the number of
 * keys, the seconds. Redis's clients send {@code SET key token NX PX 30000}, and the script with which Redlock releases
 * a lock. Those of etcd send a transaction for each step to etcd's HTTP port. With the protocol {@code etcd-put}, a
 * client only writes a key instead.
 */
class Locks {
  private static final String RELEASE =
      "if redis.call(\"get\",KEYS[1]) == ARGV[1] then return redis.call(\"del\",KEYS[1]) else return 0 end";

  interface Client {
    boolean take(String key, String token) throws IOException;

    boolean release(String key, String token) throws IOException;
  }

  /** One connection, and one request at a time. */
  abstract static class Connection {
    final OutputStream out;
    final InputStream in;

    Connection(int port) throws IOException {
      var socket = new Socket("127.0.0.1", port);
      socket.setTcpNoDelay(true);
      out = socket.getOutputStream();
      in = new BufferedInputStream(socket.getInputStream());
    }

    final String line() throws IOException {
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

  static final class Redis extends Connection implements Client {
    Redis(int port) throws IOException {
      super(port);
    }

    @Override
    public boolean take(String key, String token) throws IOException {
      return call("SET", key, token, "NX", "PX", "30000").equals("+OK");
    }

    @Override
    public boolean release(String key, String token) throws IOException {
      return call("EVAL", RELEASE, "1", key, token).equals(":1");
    }

    private String call(String... words) throws IOException {
      var request = new StringBuilder("*" + words.length + "\r\n");
      for (var word : words) {
        request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      out.write(request.toString().getBytes(StandardCharsets.US_ASCII));
      var reply = line();
      if (reply.startsWith("-")) {
        throw new IOException(reply);
      }
      return reply;
    }
  }

  static class Etcd extends Connection implements Client {
    Etcd(int port) throws IOException {
      super(port);
    }

    @Override
    public boolean take(String key, String token) throws IOException {
      return call("""
          {"compare":[{"key":"%1$s","target":"CREATE","createRevision":"0"}],\
          "success":[{"requestPut":{"key":"%1$s","value":"%2$s"}}]}""", key, token);
    }

    @Override
    public boolean release(String key, String token) throws IOException {
      return call("""
          {"compare":[{"key":"%1$s","target":"VALUE","value":"%2$s"}],\
          "success":[{"requestDeleteRange":{"key":"%1$s"}}]}""", key, token);
    }

    private boolean call(String transaction, String key, String token) throws IOException {
      return post("txn", transaction, key, token).contains("\"succeeded\":true");
    }

    final String post(String path, String request, String key, String token) throws IOException {
      var body = String.format(request, encoded(key), encoded(token));
      out.write(("POST /v3/kv/" + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
          + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
      var status = line();
      int length = 0;
      for (var header = line(); !header.isEmpty(); header = line()) {
        if (header.toLowerCase().startsWith("content-length:")) {
          length = Integer.parseInt(header.substring(15).strip());
        }
      }
      var answer = new String(in.readNBytes(length), StandardCharsets.UTF_8);
      if (!status.contains(" 200")) {
        throw new IOException(status + " " + answer);
      }
      return answer;
    }

    private static String encoded(String text) {
      return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  static final class EtcdPut extends Etcd {
    EtcdPut(int port) throws IOException {
      super(port);
    }

    @Override
    public boolean take(String key, String token) throws IOException {
      return !post("put", "{\"key\":\"%s\",\"value\":\"%s\"}", key, token).isEmpty();
    }

    @Override
    public boolean release(String key, String token) {
      return true;
    }
  }

  public static void main(String[] arguments) throws Exception {
    var ports = Arrays.stream(arguments[1].split(",")).mapToInt(Integer::parseInt).toArray();
    int clients = Integer.parseInt(arguments[2]);
    int keys = Integer.parseInt(arguments[3]);
    long endNanos = System.nanoTime() + Long.parseLong(arguments[4]) * 1_000_000_000;
    long startNanos = System.nanoTime();
    var missed = new AtomicLong();
    var times = new ArrayList<List<Long>>();
    var threads = new ArrayList<Thread>();
    for (int i = 0; i < clients; i++) {
      int port = ports[i % ports.length];
      Client client = switch (arguments[0]) {
        case "etcd" -> new Etcd(port);
        case "etcd-put" -> new EtcdPut(port);
        default -> new Redis(port);
      };
      var random = new SplittableRandom(i);
      var own = new ArrayList<Long>();
      times.add(own);
      threads.add(new Thread(() -> {
        try {
          while (System.nanoTime() < endNanos) {
            var key = (client instanceof EtcdPut ? "key:" : "lock:") + random.nextInt(keys);
            var token = Long.toHexString(random.nextLong());
            long begunNanos = System.nanoTime();
            if (client.take(key, token) && client.release(key, token)) {
              own.add(System.nanoTime() - begunNanos);
            } else {
              missed.incrementAndGet();
            }
          }
        } catch (IOException failure) {
          System.err.println("Locks: " + failure.getMessage());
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
    System.out.printf("%d %.0f %.3f %.3f%n", all.length + missed.get(), all.length / seconds,
        all[all.length / 2] / 1e6, all[all.length * 99 / 100] / 1e6);
  }
}
