package dev.torc.cli.transfer.load;

import dev.torc.cli.transfer.context.ClientCourtesy;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes keys that fit into one command each. It collects them in a {@link SortedRun}, and writes that while it
 * collects the next one. The first runs are short, so that the cluster has work soon. So are those beside other
 * clients, because an interrupted import repeats its run.
 */
final class SmallKeyLoad {
  private static final long MIN_RUN_BYTES = 2 << 20;
  private static final int RUN_GROWTH = 8;
  private static final int BATCHES_AT_ONCE = 4;
  private static final Bytes MSET = Bytes.of("MSET");

  private final ClusterAccess cluster;
  private final TransferReport report;
  private final KeyLoader.Counts counts;
  private final KeyLoader.Rules rules;
  private final ConcurrentLinkedQueue<KeyServer> idle = new ConcurrentLinkedQueue<>();
  private SortedRun run = new SortedRun();
  private long runBytes = MIN_RUN_BYTES;
  private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);

  SmallKeyLoad(ClusterAccess cluster, TransferReport report, KeyLoader.Counts counts, KeyLoader.Rules rules) {
    this.cluster = cluster;
    this.report = report;
    this.counts = counts;
    this.rules = rules;
  }

  void add(DumpedPart part) {
    var key = SmallKey.of(part);
    run.add(key);
    counts.progress().addAndGet(-counts.progressOf(key));
  }

  boolean isFull() { return run.bytes() >= runBytes; }

  /**
   * Waits for the run before, and starts to write the present one.
   *
   * @param onWritten runs on another thread, when the cluster has all keys that were added until now
   */
  void startWriting(Runnable onWritten) {
    var full = take();
    runBytes = Math.min(rules.runBytes(), rules.yields().getAsBoolean() ? MIN_RUN_BYTES : RUN_GROWTH * runBytes);
    writing = start(() -> {
      write(full);
      onWritten.run();
    });
  }

  /** Returns when the cluster has all keys that were added. */
  void flush() {
    write(take());
  }

  private SortedRun take() {
    var taken = run;
    run = new SortedRun();
    taken.sort();
    await(writing);
    return taken;
  }

  /** Follows the rules of {@link ClientCourtesy}. */
  private void write(SortedRun sorted) {
    var open = new ArrayDeque<CompletableFuture<Void>>();
    while (sorted.hasNext()) {
      boolean yields = rules.yields().getAsBoolean();
      long startNanos = SystemClock.nanos();
      var batch = sorted.nextBatch(yields ? ClientCourtesy.TIMES_SMALLER : 1);
      open.add(start(() -> send(batch)));
      while (open.size() >= (yields ? 1 : BATCHES_AT_ONCE)) {
        await(open.remove());
      }
      LockSupport.parkNanos(yields ? SystemClock.nanos() - startNanos : 0);
    }
    open.forEach(SmallKeyLoad::await);
  }

  private void send(List<SmallKey> batch) {
    var server = Optional.ofNullable(idle.poll()).orElseGet(cluster::connect);
    if (rules.setsPlainly() && batch.getFirst().isString()) {
      overwrite(batch, server);
    } else {
      transact(batch, server);
    }
    idle.add(server);
    counts.progress().addAndGet(batch.stream().mapToLong(counts::progressOf).sum());
  }

  /** The strings without an expiry share one MSET. */
  private void overwrite(List<SmallKey> strings, KeyServer server) {
    var lasting = new ArrayList<>(List.of(MSET));
    var commands = new ArrayList<List<Bytes>>();
    for (var key : strings) {
      if (key.expiresAtMillis() == 0) {
        lasting.add(key.name());
        lasting.add(key.value());
      } else {
        commands.add(key.command(true));
      }
    }
    if (lasting.size() > 1) {
      commands.add(lasting);
    }
    server.ask(strings.getFirst().database(), commands).forEach(Answers::text);
    counts.written().add(strings.size());
  }

  private void transact(List<SmallKey> batch, KeyServer server) {
    var commands = batch.stream().map(key -> ClusterAccess.command(key.command(rules.replaces()))).toList();
    var replies = ClusterAccess.await(cluster.client(batch.getFirst().database()).transaction(commands)).iterator();
    var existing = new ArrayList<KeyDigest>();
    for (var key : batch) {
      var reply = ClusterAccess.value(replies.next());
      if (reply.equals(RespValue.NIL) || Answers.isError(reply, "BUSYKEY")) {
        key.part().ifPresentOrElse(part -> existing.add(KeyDigest.of(part)),
            () -> report.skip(key.head(), "its value is malformed"));
      } else if (reply instanceof RespValue.Error error) {
        report.skip(key.head(), error.text());
      } else {
        counts.written().increment();
      }
    }
    KeyLoader.compare(existing, server, counts, report);
  }

  private static CompletableFuture<Void> start(Runnable task) {
    return CompletableFuture.runAsync(task, Thread::startVirtualThread);
  }

  private static void await(CompletableFuture<Void> task) {
    try {
      task.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }
}
