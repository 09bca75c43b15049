package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.NetworkedCluster;
import dev.torc.compat.resp.RespSocket;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * The part of the first contract outside of keys. Scripts number their messages with INCR, and subscribers check the
 * numbers. Further connections find, unblock and end each other by their ids. Each connection uses any node.
 */
final class OneServerListeners implements AutoCloseable {
  private static final int EACH = 2;
  private static final int TIMEOUT_MILLIS = 6_000;
  private static final int MAX_THINK_MILLIS = 100;
  private static final String CHANNEL = "numbers";
  /** The other clients count the keys of the database 0. */
  private static final String SCRIPT = "redis.call('SELECT', 9) local n = redis.call('INCR', 'number') "
      + "redis.call('PUBLISH', '" + CHANNEL + "', n) return n";

  private final NetworkedCluster cluster;
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private final NavigableSet<Long> acknowledged = new ConcurrentSkipListSet<>();
  /** The numbers that each connection has got. */
  private final Queue<List<Long>> received = new ConcurrentLinkedQueue<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger kills = new AtomicInteger();
  private volatile boolean goesOn = true;

  OneServerListeners(NetworkedCluster cluster, Random seeds) {
    this.cluster = cluster;
    for (int i = 0; i < EACH; i++) {
      repeat(this::publish, new Random(seeds.nextLong()));
      repeat(this::subscribe, new Random(seeds.nextLong()));
    }
    repeat(this::nameAnother, new Random(seeds.nextLong()));
  }

  private void repeat(BiConsumer<RespSocket, Random> work, Random random) {
    threads.add(CompletableFuture.runAsync(() -> {
      while (goesOn) {
        try (var socket = connect(random)) {
          work.accept(socket, random);
        } catch (UncheckedIOException lost) {
          // The next connection may reach another node.
        }
        Eventually.pass(Duration.ofMillis(5L * MAX_THINK_MILLIS));
      }
    }, Thread.ofPlatform()::start));
  }

  private RespSocket connect(Random random) {
    return cluster.connect(random.nextInt(cluster.started()), TIMEOUT_MILLIS);
  }

  private void publish(RespSocket socket, Random random) {
    for (int i = 0; i < 50 && goesOn && socket.call("EVAL", SCRIPT, "0") instanceof Long number; i++) {
      acknowledged.add(number);
      Eventually.pass(Duration.ofMillis(random.nextInt(MAX_THINK_MILLIS)));
    }
  }

  private void subscribe(RespSocket socket, Random random) {
    var numbers = new ArrayList<Long>();
    received.add(numbers);
    if (socket.call("SUBSCRIBE", CHANNEL) instanceof List<?>) {
      for (int left = 100 + random.nextInt(200); left > 0 && goesOn; left--) {
        numbers.add(Long.parseLong(((List<?>) socket.read()).getLast().toString()));
      }
    }
  }

  /** An error is allowed, because a node may be out of reach. A node that dies takes the connection with it. */
  private void nameAnother(RespSocket socket, Random random) {
    try (var other = connect(random); var stranger = connect(random)) {
      var id = other.call("CLIENT", "ID").toString();
      if (id.equals(stranger.call("CLIENT", "ID").toString())) {
        violations.add("two connections have the id " + id);
      }
      var listed = socket.call("CLIENT", "LIST", "ID", id).toString();
      if (listed.isEmpty() && "PONG".equals(other.call("PING"))) {
        violations.add("CLIENT LIST lacks the connection " + id);
      }
      var killed = socket.call("CLIENT", "KILL", "ID", id);
      if (killed.equals(0L) && "PONG".equals(other.call("PING"))) {
        violations.add("CLIENT KILL has not found the connection " + id);
      } else if (killed.equals(1L) && other.isClosedByServer()) {
        kills.incrementAndGet();
      }
    }
  }

  /** The clients have ended. */
  Optional<String> violation() {
    assertThat(received.stream().mapToInt(List::size).sum()).as("received messages").isGreaterThan(100);
    assertThat(kills).as("connections that others have ended").hasValueGreaterThan(3);
    for (var numbers : received) {
      for (int i = 1; i < numbers.size(); i++) {
        long before = numbers.get(i - 1);
        long next = numbers.get(i);
        if (next <= before || !acknowledged.subSet(before, false, next, false).isEmpty()) {
          violations.add("a subscriber has got " + next + " after " + before);
        }
      }
    }
    return violations.stream().findFirst();
  }

  @Override
  public void close() {
    goesOn = false;
    threads.forEach(CompletableFuture::join);
  }
}
