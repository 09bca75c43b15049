import dev.torc.client.Codec;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcOptions;
import io.lettuce.core.RedisClient;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.Request;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Requests through one Java client, with a fixed number of them open. The arguments are the client, a port, the number
 * of keys and the bytes of a value. Each line of the input is a run: a command, its requests, and how many are open.
 * Each line of the output has the requests that have ended, their errors, and whether the run is over.
 */
public final class ClientLoad {
  private static final long PROGRESS_REQUESTS = 500;

  /** Passes on the failure of the request, or null. */
  private interface Sender {
    void send(String key, Consumer<Throwable> done);
  }

  private final Map<String, Sender> senders = new HashMap<>();
  private final String[] keys;
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong ended = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();

  private ClientLoad(String client, String address, int count, String value) {
    keys = IntStream.range(0, count).mapToObj("key:%012d"::formatted).toArray(String[]::new);
    switch (client) {
      case "torc" -> useTorc(address, TorcOptions.defaults(), value);
      case "torc-one-address" -> useTorc(address, TorcOptions.defaults().withSeedsOnly(), value);
      case "lettuce" -> useLettuce(address, value);
      case "vertx-redis" -> useVertx(address, value, false);
      case "vertx-redis-task" -> useVertx(address, value, true);
      default -> throw new IllegalArgumentException("there is no client " + client);
    }
  }

  private void useTorc(String address, TorcOptions options, String value) {
    var torc = TorcClient.create(Vertx.vertx(), address, options);
    var texts = torc.keys(Codec.text());
    senders.put("get", (key, done) -> pass(texts.value(key), done));
    senders.put("set", (key, done) -> pass(texts.set(key, value), done));
    senders.put("incr", (key, done) -> pass(torc.send("INCR", "count"), done));
  }

  private void useLettuce(String address, String value) {
    var redis = RedisClient.create(address).connect().async();
    senders.put("get", (key, done) -> redis.get(key).whenComplete((reply, failure) -> done.accept(failure)));
    senders.put("set", (key, done) -> redis.set(key, value).whenComplete((reply, failure) -> done.accept(failure)));
  }

  /**
   * Vert.x joins the writes to a socket only while it reads from that socket.
   *
   * @param isTask whether a request begins in a task of the event loop, and not within the reply to the one before
   */
  private void useVertx(String address, String value, boolean isTask) {
    var vertx = Vertx.vertx();
    var context = vertx.getOrCreateContext();
    var redis = Redis.createClient(vertx, address).connect().await();
    senders.put("get", (key, done) -> pass(
        redis.send(Request.cmd(Command.GET).arg(key)).map(reply -> reply == null ? "" : reply.toString()), done));
    senders.put("set", (key, done) -> pass(redis.send(Request.cmd(Command.SET).arg(key).arg(value)), done));
    if (isTask) {
      senders.replaceAll((name, sender) -> (key, done) -> context.runOnContext(nothing -> sender.send(key, done)));
    }
  }

  private static void pass(Future<?> future, Consumer<Throwable> done) {
    future.onComplete(result -> done.accept(result.cause()));
  }

  public static void main(String[] arguments) throws Exception {
    var load = new ClientLoad(arguments[0], "redis://127.0.0.1:" + arguments[1], Integer.parseInt(arguments[2]),
        "x".repeat(Integer.parseInt(arguments[3])));
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (var line = input.readLine(); line != null; line = input.readLine()) {
      var words = line.split(" ");
      load.run(words[0], Long.parseLong(words[1]), Integer.parseInt(words[2]), words.length > 3);
    }
    System.exit(0);
  }

  private void run(String command, long requests, int open, boolean showsProgress) throws InterruptedException {
    begun.set(0);
    ended.set(0);
    errors.set(0);
    var callers = new CountDownLatch(open);
    for (int i = 0; i < open; i++) {
      next(senders.get(command), requests, showsProgress, callers);
    }
    callers.await();
    System.out.println(ended + " " + errors + " over");
  }

  private void next(Sender sender, long requests, boolean showsProgress, CountDownLatch callers) {
    if (begun.incrementAndGet() > requests) {
      callers.countDown();
      return;
    }
    sender.send(keys[ThreadLocalRandom.current().nextInt(keys.length)], failure -> {
      if (failure != null && errors.getAndIncrement() == 0) {
        System.err.println("the first error: " + failure);
      }
      if (ended.incrementAndGet() % PROGRESS_REQUESTS == 0 && showsProgress) {
        System.out.println(ended + " " + errors);
      }
      next(sender, requests, showsProgress, callers);
    });
  }
}
