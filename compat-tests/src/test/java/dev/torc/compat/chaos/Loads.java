package dev.torc.compat.chaos;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.history.History;
import dev.torc.compat.history.LevelGuarantee;
import dev.torc.compat.history.Outcomes;
import dev.torc.compat.history.RecordingClient;
import dev.torc.compat.history.VersionedClient;
import dev.torc.compat.history.VersionedHistory;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The clients. Each is a thread that sends one request after another until it is stopped. After some calls they use new
 * keys, so that each history stays short enough to check.
 */
final class Loads implements AutoCloseable {
  private static final int STRONG_CLIENTS = 4;
  private static final int VERSIONED_CLIENTS = 6;
  private static final int CLIENTS_OF_A_BUSINESS = 3;
  private static final int CALLS_PER_KEY = 80;
  private static final int KEYS_AT_A_TIME = 4;
  /** The short size leaves processor time to the starts and moves for which it waits. */
  private static final long PAUSE_NANOS = TestSize.of(50_000_000, 8_000_000);
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final List<LevelGuarantee> WRITE_LEVELS = List.of(LevelGuarantee.QUORUM, LevelGuarantee.QUORUM,
      LevelGuarantee.QUORUM, LevelGuarantee.ONE, LevelGuarantee.ANY, LevelGuarantee.ALL, LevelGuarantee.SLOPPY,
      LevelGuarantee.SLOPPY);
  private static final List<LevelGuarantee> READ_LEVELS = List.of(LevelGuarantee.QUORUM, LevelGuarantee.QUORUM,
      LevelGuarantee.ONE, LevelGuarantee.ALL, LevelGuarantee.SLOPPY, LevelGuarantee.SLOPPY);
  /** The kinds of requests outside of the businesses, by the names under which they are counted. */
  private static final List<String> KINDS = List.of("INCR", "KV.GET", "SET", "write one", "write any", "write sloppy",
      "write quorum", "write all", "read one", "read sloppy", "read quorum", "read all", "SET by JEDIS", "GET by JEDIS",
      "SET by LETTUCE", "GET by LETTUCE");

  private final Stage stage;
  private final Outcomes outcomes;
  private final History strong = new History();
  private final VersionedHistory versioned = new VersionedHistory();
  private final List<Business> businesses;
  private final List<CompletableFuture<Void>> clients = new ArrayList<>();
  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  /** The writers of plain SET that have ended, with their histories. */
  private final ConcurrentLinkedQueue<PlainWriter> plain = new ConcurrentLinkedQueue<>();
  private final AtomicInteger strongCalls = new AtomicInteger();
  private final AtomicInteger versionedCalls = new AtomicInteger();
  private volatile boolean stopped;

  private Loads(Stage stage, Outcomes outcomes) {
    this.stage = stage;
    this.outcomes = outcomes;
    this.businesses = List.of(new Transfers(connect()), new JobQueue(), new Elements());
  }

  static Loads start(Stage stage, Random random, Outcomes outcomes) {
    var loads = new Loads(stage, outcomes);
    for (int i = 0; i < STRONG_CLIENTS; i++) {
      int name = i;
      var chance = new Random(random.nextLong());
      loads.run("strong-" + i, () -> loads.askStrongly(name, chance));
    }
    for (int i = 0; i < VERSIONED_CLIENTS; i++) {
      int name = i;
      var chance = new Random(random.nextLong());
      loads.run("versioned-" + i, () -> loads.askForVersions(name, chance));
    }
    // The businesses share one draw, so that their number does not change the faults of a seed.
    for (int i = 0; i < CLIENTS_OF_A_BUSINESS; i++) {
      int name = i;
      var chance = new Random(random.nextLong());
      loads.businesses.forEach(business -> loads.run("business-" + name, () -> loads.work(business, name, chance)));
    }
    for (var kind : PlainWriter.Kind.values()) {
      loads.run("plain-" + kind, () -> loads.plain.add(PlainWriter.run(kind, stage, outcomes, loads::goesOn)));
    }
    return loads;
  }

  private void run(String name, Runnable client) {
    var ended = new CompletableFuture<Void>();
    clients.add(ended);
    Thread.ofPlatform().name(name).daemon().start(() -> {
      try {
        client.run();
      } catch (RuntimeException | Error failed) {
        failures.add(failed);
      } finally {
        ended.complete(null);
      }
    });
  }

  private boolean goesOn() {
    LockSupport.parkNanos(PAUSE_NANOS);
    return !stopped;
  }

  private IntFunction<RespSocket> connect() {
    return node -> stage.cluster().connect(node, TIMEOUT_MILLIS);
  }

  private void work(Business business, int name, Random random) {
    Caller.repeat(name, business instanceof Elements ? this::connectAtQuorum : connect(), outcomes, this::goesOn,
        caller -> business.step(caller, random));
  }

  /** At the default level, a command on elements may take the merged path while there is no majority. */
  private RespSocket connectAtQuorum(int node) {
    var socket = connect().apply(node);
    try {
      if (socket.call("KV.LEVEL", "READ", "QUORUM", "WRITE", "QUORUM") instanceof RespSocket.ErrorReply error) {
        throw new UncheckedIOException(new IOException(error.text()));
      }
      return socket;
    } catch (UncheckedIOException failed) {
      socket.close();
      throw failed;
    }
  }

  private void askStrongly(int name, Random random) {
    try (var client = new RecordingClient(name, Stage.NODES, connect(), strong, outcomes)) {
      var seen = Optional.<String>empty();
      String last = "";
      for (int i = 0; goesOn(); i++) {
        int epoch = strongCalls.getAndIncrement() / CALLS_PER_KEY;
        if (name % 2 == 0) {
          client.increment("count:" + epoch);
          continue;
        }
        String key = "register:" + epoch;
        seen = key.equals(last) ? seen : Optional.empty();
        last = key;
        String value = "c" + name + "w" + i;
        if (random.nextInt(3) == 0) {
          seen = client.read(key).orElse(seen);
        } else {
          boolean swapped = client.swap(key, seen, value).orElse(false);
          seen = swapped ? Optional.of(value) : client.read(key).orElse(seen);
        }
      }
    }
  }

  private void askForVersions(int name, Random random) {
    try (var client = new VersionedClient(name, Stage.NODES, connect(), versioned, outcomes)) {
      while (goesOn()) {
        int epoch = versionedCalls.getAndIncrement() / (CALLS_PER_KEY * KEYS_AT_A_TIME);
        String key = "versioned:" + epoch + ":" + random.nextInt(KEYS_AT_A_TIME);
        switch (random.nextInt(10)) {
          case 0 -> client.delete(key, any(WRITE_LEVELS, random), random.nextBoolean());
          case 1 -> client.write(key, any(WRITE_LEVELS, random), true);
          case 2, 3, 4, 5 -> client.write(key, any(WRITE_LEVELS, random), false);
          default -> client.read(key, any(READ_LEVELS, random));
        }
      }
    }
  }

  private static LevelGuarantee any(List<LevelGuarantee> levels, Random random) {
    return levels.get(random.nextInt(levels.size()));
  }

  /**
   * Reads every key of the strong clients once more, as a part of their history. Without this read, a lost write stays
   * unnoticed if no client reads its key again.
   */
  void readStrongKeys() {
    try (var client = new RecordingClient(STRONG_CLIENTS, Stage.NODES, connect(), strong, outcomes)) {
      strong.keys().forEach(key -> Eventually.that("a strong read of " + key, Duration.ofSeconds(60),
          () -> client.read(key).isPresent()));
    }
  }

  List<String> kinds() {
    return Stream.concat(KINDS.stream(), businesses.stream().flatMap(business -> business.kinds().stream())).toList();
  }

  void assertBusinessesKept() {
    businesses.forEach(business -> business.assertKept(this::connectAtQuorum));
  }

  History strong() {
    return strong;
  }

  VersionedHistory versioned() {
    return versioned;
  }

  List<PlainWriter> plain() {
    return List.copyOf(plain);
  }

  /** The unexpected failures of clients. */
  List<Throwable> failures() {
    return List.copyOf(failures);
  }

  /** Stops the clients. */
  @Override
  public void close() {
    stopped = true;
    clients.forEach(CompletableFuture::join);
  }
}
