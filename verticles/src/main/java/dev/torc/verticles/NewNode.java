package dev.torc.verticles;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.policy.ReplicaCounts;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StepBatch;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.verticles.time.NodeClock;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The data directory of a node that has never run, while it is filled. */
final class NewNode implements AutoCloseable {
  private static final int MOST_STEPS = 1_000;
  private static final long MOST_BYTES = 4 << 20;

  private final Member member;
  private final Path directory;
  private final NodeClock clock = new NodeClock();
  private final RocksEngine engine;
  private List<StoreStep> waiting = new ArrayList<>();
  private int slot;
  private long bytes;
  private long keys;

  /** The store knows the format and the N of each key. So it writes all outlines, counts and trees. */
  NewNode(Member member, Path directory, long memoryBytes, ReplicaCounts counts) {
    this.member = member;
    this.directory = directory;
    this.engine = RocksEngine.open(EngineConfig.of(directory, memoryBytes).withHotRecordsBytes(MOST_BYTES),
        EngineHost.ofThisMachine(clock::now, new SecureRandom(), TorcNode::onBroken).with(saved -> counts));
    engine.onFormat(member.format());
  }

  Member member() {
    return member;
  }

  Path directory() {
    return directory;
  }

  RocksEngine engine() {
    return engine;
  }

  /** The number of keys with a value so far, without elements. */
  long keys() {
    return keys;
  }

  /** Keys come in the order of their slots. */
  void add(Key key, StoredRecord record) {
    if (key.slot() != slot) {
      write();
    }
    slot = key.slot();
    bytes += key.bytes().size() + record.valueBytes();
    keys += key.database() < Key.DATABASES && record.isLive(clock.now().wallMillis()) ? 1 : 0;
    waiting.add(new StoreStep.Merge(key, record));
    // A large value does not wait for the next one. Otherwise each new node would hold one.
    if (waiting.size() == MOST_STEPS || bytes >= MOST_BYTES) {
      write();
    }
  }

  /** Writes what was added. While the disk is too slow for the writes, this waits. */
  void write() {
    while (!waiting.isEmpty()) {
      var answered = new CompletableFuture<List<StoreAnswer>>();
      if (!engine.shardOf(slot).submit(new StepBatch(waiting, answered::complete))) {
        throw new EngineException(directory + " takes no records");
      }
      var answers = answered.join();
      var again = new ArrayList<StoreStep>();
      for (int i = 0; i < answers.size(); i++) {
        if (answers.get(i) instanceof StoreAnswer.Failed failed) {
          if (failed.cause() != StoreAnswer.Cause.BUSY) {
            throw new EngineException("a record cannot be written to " + directory + ": " + failed.reason());
          }
          again.add(waiting.get(i));
        }
      }
      waiting = again;
    }
    bytes = 0;
  }

  @Override
  public void close() {
    engine.close();
  }
}
