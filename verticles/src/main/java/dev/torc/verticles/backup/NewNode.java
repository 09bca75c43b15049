package dev.torc.verticles.backup;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Member;
import dev.torc.engine.HeldWrites;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.verticles.time.NodeClock;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The data directory of a node that has never run, while it is filled. Its own thread writes one batch while the caller
 * reads the next.
 */
public final class NewNode implements AutoCloseable {
  private static final int MOST_STEPS = 1_000;
  private static final long MOST_BYTES = 4 << 20;

  private final Member member;
  private final Path directory;
  private final NodeClock clock = new NodeClock();
  private final RocksEngine engine;
  private final ExecutorService writer = Executors.newSingleThreadExecutor();
  private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
  private List<StoreStep.Merge> waiting = new ArrayList<>();
  private long bytes;
  private long keys;

  /** The store knows the format and the N of each key. So it writes all outlines, counts and trees. */
  public NewNode(Member member, Path directory, long memoryBytes, ReplicaCounts counts, Consumer<Throwable> onBroken) {
    this.member = member;
    this.directory = directory;
    this.engine = RocksEngine.open(
        EngineConfig.of(directory, memoryBytes).withShards(1).withHotRecordsBytes(MOST_BYTES),
        EngineHost.ofThisMachine(clock::now, new SecureRandom(), onBroken).with(saved -> counts));
    engine.onFormat(member.format());
  }

  public Member member() {
    return member;
  }

  public Path directory() {
    return directory;
  }

  public RocksEngine engine() {
    return engine;
  }

  /** The number of keys with a value so far, without elements. */
  public long keys() {
    return keys;
  }

  public void add(Key key, StoredRecord record) {
    bytes += key.bytes().size() + record.valueBytes();
    keys += key.database() < Key.DATABASES && record.isLive(clock.now().wallMillis()) ? 1 : 0;
    waiting.add(new StoreStep.Merge(key, record));
    // A large value does not wait for the next one. Otherwise each new node would hold one.
    if (bytes >= MOST_BYTES) {
      write();
    } else if (waiting.size() == MOST_STEPS) {
      beginWrite();
    }
  }

  /** Writes what was added. While the disk is too slow for the writes, this waits. */
  public void write() {
    beginWrite();
    awaitWrite();
  }

  private void beginWrite() {
    awaitWrite();
    var steps = fills(waiting);
    written = CompletableFuture.runAsync(() -> performAll(steps), writer);
    waiting = new ArrayList<>();
    bytes = 0;
  }

  /** With a fill, the store reads no key that it lacks. */
  private static List<StoreStep> fills(List<StoreStep.Merge> merges) {
    var fills = new ArrayList<StoreStep>();
    for (int from = 0, end = 1; end <= merges.size(); end++) {
      if (end == merges.size() || !SlotStep.Fill.mayFollow(merges.get(end - 1).key(), merges.get(end).key())) {
        fills.add(new SlotStep.Fill(merges.subList(from, end)));
        from = end;
      }
    }
    return fills;
  }

  private void awaitWrite() {
    try {
      written.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof EngineException cause ? cause : failed;
    }
  }

  /** It does not use the shard's queue, which refuses stalled writes before a client would time out. */
  private void performAll(List<StoreStep> steps) {
    for (var stalled = perform(steps); !stalled.isEmpty(); stalled = perform(stalled)) {
      LockSupport.parkNanos(HeldWrites.RETRY_MILLIS * 1_000_000);
    }
  }

  /** Returns the steps that must be repeated. */
  private List<StoreStep> perform(List<StoreStep> steps) {
    var answers = engine.shards().getFirst().performNow(steps);
    var again = new ArrayList<StoreStep>();
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof StoreAnswer.Failed failed) {
        if (failed.cause() != StoreAnswer.Cause.BUSY) {
          throw new EngineException("a record cannot be written to " + directory + ": " + failed.reason());
        }
        again.add(steps.get(i));
      }
    }
    return again;
  }

  @Override
  public void close() {
    writer.close();
    engine.close();
  }
}
