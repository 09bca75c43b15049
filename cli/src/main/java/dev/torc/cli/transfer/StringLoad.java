package dev.torc.cli.transfer;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cluster.key.Slot;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Writes strings with plain commands, which cost less than transactions and replace their keys. It collects many, and
 * writes them in the order of their slots. A node stores them in that order, so each write finds the place of the one
 * before in the processor's cache.
 */
final class StringLoad {
  /** The memory of a key beside its name and value. */
  private static final long KEY_BYTES = 200;
  private static final int BATCH_KEYS = 1_000;
  private static final long BATCH_BYTES = 1 << 20;
  private static final int BATCHES_AT_ONCE = 4;

  private final ClusterAccess cluster;
  private final BooleanSupplier yields;
  private final AtomicLong progress;
  private final List<Placed> keys = new ArrayList<>();
  private final ConcurrentLinkedQueue<KeyServer> idle = new ConcurrentLinkedQueue<>();
  private long bytes;

  /** @param order by database and slot */
  private record Placed(int order, DumpedPart.Head head, Bytes value) {}

  /** @param progress lacks the strings that are added and not written yet */
  StringLoad(ClusterAccess cluster, BooleanSupplier yields, AtomicLong progress) {
    this.cluster = cluster;
    this.yields = yields;
    this.progress = progress;
  }

  boolean isEmpty() { return keys.isEmpty(); }

  long bytes() {
    return bytes;
  }

  void add(DumpedPart key) {
    var head = key.head();
    keys.add(new Placed(head.database() * Slot.COUNT + Slot.of(head.name()), head,
        ((DumpPayload.Content.Value) key.content()).bytes()));
    bytes += KEY_BYTES + head.name().size() + key.bytes();
    progress.decrementAndGet();
  }

  /** Returns the number of keys, when the cluster has all of them. */
  int write() {
    keys.sort(Comparator.comparingInt(Placed::order));
    var open = new ArrayDeque<Future<Void>>();
    for (int from = 0, to; from < keys.size(); from = to) {
      boolean isCourteous = yields.getAsBoolean();
      long startNanos = SystemClock.nanos();
      to = endOfBatch(from, isCourteous ? ClientCourtesy.TIMES_SMALLER : 1);
      var batch = keys.subList(from, to);
      open.add(Future
          .fromCompletionStage(CompletableFuture.runAsync(() -> send(batch), task -> Thread.ofVirtual().start(task))));
      while (open.size() >= (isCourteous ? 1 : BATCHES_AT_ONCE)) {
        ClusterAccess.await(open.remove());
      }
      LockSupport.parkNanos(isCourteous ? SystemClock.nanos() - startNanos : 0);
    }
    open.forEach(ClusterAccess::await);
    int count = keys.size();
    keys.clear();
    bytes = 0;
    return count;
  }

  private int endOfBatch(int from, int timesSmaller) {
    int database = keys.get(from).head.database();
    long sum = keys.get(from).value.size();
    int to = from + 1;
    while (to < keys.size() && (to - from) * timesSmaller < BATCH_KEYS && keys.get(to).head.database() == database
        && (sum + keys.get(to).value.size()) * timesSmaller < BATCH_BYTES) {
      sum += keys.get(to++).value.size();
    }
    return to;
  }

  /** The strings without an expiry share one MSET. */
  private void send(List<Placed> batch) {
    var lasting = new ArrayList<>(words("MSET"));
    var commands = new ArrayList<List<Bytes>>();
    for (var key : batch) {
      if (key.head.expiresAtMillis() == 0) {
        lasting.add(key.head.name());
        lasting.add(key.value);
      } else {
        commands.add(words("SET", key.head.name(), key.value, "PXAT", key.head.expiresAtMillis()));
      }
    }
    if (lasting.size() > 1) {
      commands.add(lasting);
    }
    var connection = Optional.ofNullable(idle.poll()).orElseGet(cluster::connect);
    connection.ask(batch.getFirst().head.database(), commands).forEach(Answers::text);
    idle.add(connection);
    progress.addAndGet(batch.size());
  }
}
