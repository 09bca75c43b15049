package dev.torc.cli.transfer.source;

import dev.torc.cli.local.Patience;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * How far the cluster is behind one shard. A thread notes which offset the shard had at which time. An offset counts
 * only if it is of the history that the import follows, and if its server is a master or is linked to one.
 */
public final class SourceLag implements AutoCloseable {
  private static final long EACH_MILLIS = 100;
  private static final long SILENT_NANOS = 2_000_000_000;
  private static final long FINISH_PATIENCE_NANOS = 5_000_000_000L;
  private static final int MOST_SAMPLES = 100_000;

  private final ReplicaLink link;
  private final Patience patience = new Patience();
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  /** Both are null before the first answer that counts. */
  private ReplicationInfo first;
  private ReplicationInfo last;
  private long answeredNanos = SystemClock.nanos();
  private String trouble = "";
  private long applied;
  /** The cluster has all commands that the source had at this time. Before it has caught up once, this is the start. */
  private long appliedNanos = SystemClock.nanos();

  private record Sample(long nanos, long offset) {}

  public SourceLag(ReplicaLink link) {
    this.link = link;
  }

  public void start() {
    Thread.ofPlatform().daemon().start(() -> {
      do {
        watch(true);
      } while (!patience.rest(EACH_MILLIS));
    });
  }

  /** Asks the present master of the shard, once or until another server may have its place. */
  private void watch(boolean repeats) {
    try (var socket = link.shard().connect()) {
      boolean goesOn;
      do {
        long askedNanos = SystemClock.nanos();
        var info = ReplicationInfo.of(socket.call("INFO", "replication"));
        goesOn = onAnswer(info, askedNanos) && repeats && !(info.isReplica() && link.shard().isOfCluster());
      } while (goesOn && !patience.rest(EACH_MILLIS));
    } catch (IOException failed) {
      onTrouble("no answer from " + link.shard() + ": " + SourceSocket.reason(failed));
    } catch (TransferException refused) {
      onTrouble(refused.getMessage());
    }
  }

  private synchronized boolean onAnswer(ReplicationInfo info, long askedNanos) {
    if (info.isCutOff() || !info.history().equals(link.history())) {
      onTrouble(link.shard() + (info.isCutOff()
          ? " is a replica whose link to its master is down"
          : " has the replication id " + info.history() + ", and not " + link.history()));
      return false;
    }
    if (askedNanos - answeredNanos > 0) {
      trouble = "";
      answeredNanos = askedNanos;
      first = first == null ? info : first;
      last = info;
      if (samples.size() < MOST_SAMPLES) {
        samples.add(new Sample(askedNanos, info.offset()));
      }
    }
    return true;
  }

  private synchronized void onTrouble(String why) {
    trouble = why;
  }

  public synchronized void onApplied(long offset) {
    applied = offset;
    while (!samples.isEmpty() && samples.getFirst().offset <= offset) {
      appliedNanos = samples.remove().nanos;
    }
  }

  /** Why the lag is not known; empty if it is. */
  public synchronized Optional<String> trouble() {
    boolean isSilent = last == null || SystemClock.nanos() - answeredNanos > SILENT_NANOS;
    return Optional.of((trouble.isEmpty() && isSilent) ? "no answer from " + link.shard() : trouble)
        .filter(why -> !why.isEmpty());
  }

  /**
   * Asks the source now, if its last answer shows no lag. A replica may lag itself, or may not know yet that its link
   * is broken. So a new heartbeat of its master must have come behind all writes.
   *
   * @throws TransferException if the lag is unknown for some seconds
   */
  public boolean isNone(boolean isAtHeartbeat) {
    if (!seemsNone(isAtHeartbeat)) {
      return false;
    }
    watch(false);
    return seemsNone(isAtHeartbeat);
  }

  private synchronized boolean seemsNone(boolean isAtHeartbeat) {
    var why = trouble();
    if (why.isPresent() && SystemClock.nanos() - answeredNanos > FINISH_PATIENCE_NANOS) {
      throw new TransferException("the cluster may lack writes: " + why.get() + ". Run --finish again, at the master");
    }
    return why.isEmpty() && applied == last.offset()
        && (!last.isReplica() || (isAtHeartbeat && applied > first.offset()));
  }

  public synchronized long millis() {
    return (SystemClock.nanos() - appliedNanos) / 1_000_000;
  }

  public synchronized long bytes() {
    return last == null ? 0 : Math.max(0, last.offset() - applied);
  }

  @Override
  public void close() {
    patience.end();
  }
}
