package dev.torc.cli.transfer;

import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import java.util.ArrayDeque;
import java.util.List;

/** How far the cluster is behind one shard. It notes which offset the shard had at which time. */
final class SourceLag {
  private static final long EACH_NANOS = 100_000_000;
  private static final long LATE_MILLIS = 1_000;
  private static final int MOST_SAMPLES = 100_000;

  private final KeyServer source;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long askedNanos = SystemClock.nanos() - EACH_NANOS;
  private boolean hasCaughtUp;
  /** The cluster has all commands that the source had at this time. Before it has caught up once, this is the start. */
  private volatile long appliedNanos = SystemClock.nanos();
  private volatile long sourceOffset;

  private record Sample(long nanos, long offset) {}

  SourceLag(KeyServer source) {
    this.source = source;
  }

  static long offset(RespValue replicationInfo) {
    return Long.parseLong(Answers.infoField(replicationInfo, "master_repl_offset"));
  }

  void onApplied(long offset) {
    long nowNanos = SystemClock.nanos();
    if (nowNanos - askedNanos >= EACH_NANOS && samples.size() < MOST_SAMPLES) {
      askedNanos = nowNanos;
      if (source.call(0, List.of(KeyServer.words("INFO", "replication"))).getFirst() instanceof RespValue.Bulk info) {
        sourceOffset = offset(info);
        samples.add(new Sample(nowNanos, sourceOffset));
      }
    }
    while (!samples.isEmpty() && samples.getFirst().offset <= offset) {
      appliedNanos = samples.remove().nanos;
      hasCaughtUp = true;
    }
  }

  /** Asks the source now. */
  boolean isNone(long offset) {
    return offset >= sourceOffset && offset == offset(source.askOne(0, "INFO", "replication"));
  }

  /** Whether a key may have expired in the cluster since the source has run the next command. */
  boolean isLate() {
    return !hasCaughtUp || millis() > LATE_MILLIS;
  }

  /** From any thread. */
  long millis() {
    return (SystemClock.nanos() - appliedNanos) / 1_000_000;
  }

  /** From any thread. */
  long sourceOffset() {
    return sourceOffset;
  }
}
