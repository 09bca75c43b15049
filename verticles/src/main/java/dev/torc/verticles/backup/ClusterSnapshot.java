package dev.torc.verticles.backup;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.commands.run.CommandLimits;
import dev.torc.engine.BackupReader;
import dev.torc.engine.BackupSteps;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.table.DiskKey;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.KeyPages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of the cluster at one moment, with each transaction whole or not at all.
 *
 * <p>
 * The nodes fix their copies within one hold, as for a backup, and keep them ({@link SnapshotCopy}). A transaction is
 * then in the copies of a majority or in none, so this node merges the records of all copies. Only commands know what
 * records mean. So a few slots at a time go into a {@link ScratchKeys}, where commands read them. The disk holds only
 * those slots, whatever the size of the cluster.
 */
final class ClusterSnapshot implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSnapshot.class);
  private static final long STAY_MILLIS = SnapshotCopy.SILENCE_MILLIS / 10;

  private final BackupHost host;
  private final String id = UUID.randomUUID().toString();
  private final BackupRun run;
  private final BiFunction<NodeId, Bytes, CompletableFuture<List<Bytes>>> nodes;
  /** The nodes whose copies are not lost. */
  private final Set<NodeId> copied = new TreeSet<>();
  /** Those with a further record. */
  private final PriorityQueue<CopyStream> streams = new PriorityQueue<>(
      Comparator.comparing(CopyStream::key, BackupReader.BY_SLOT));
  private long stayedMillis = SystemClock.now().steadyMillis();

  /**
   * @param own passes an order to this node
   * @param nodes passes a question to any node
   */
  ClusterSnapshot(BackupHost host, Function<BackupOrder, CompletableFuture<BackupOrder.Progress>> own,
      BiFunction<NodeId, Bytes, CompletableFuture<List<Bytes>>> nodes) {
    this.host = host;
    this.nodes = nodes;
    this.run = new BackupRun(host, own, id, "snapshot");
  }

  /** Fixes the moment. */
  void take() throws InterruptedException {
    copied.addAll(run.keepCopies());
  }

  /**
   * @param partBytes a scratch store takes no further slot when it has so many
   * @param isWanted whether a key belongs into the pages
   */
  void read(CommandLimits limits, long partBytes, Predicate<Key> isWanted, KeyPages.Visitor pages) {
    copied.stream().map(node -> new CopyStream(node, piece -> ask(node, piece), this::stay)).toList()
        .forEach(this::advance);
    var directory = host.steps().directory(BackupSteps.SNAPSHOT + id + "-keys");
    while (!streams.isEmpty()) {
      try (var scratch = new ScratchKeys(host, directory, limits, this::stay)) {
        for (int slot = nextSlot(); slot >= 0 && (slot == scratch.lastSlot() || scratch.bytes() < partBytes);) {
          var key = DiskKey.parse(streams.element().key(), 0);
          var record = mergeNext();
          if (!record.isEmpty() && isWanted.test(key.isElement() ? key.collection() : key)) {
            scratch.add(key, record);
          }
          slot = nextSlot();
        }
        scratch.read(pages);
      } finally {
        delete(directory);
      }
    }
  }

  /** -1 at the end. */
  private int nextSlot() {
    return streams.isEmpty() ? -1 : DiskKey.slot(streams.element().key(), 0);
  }

  /** Most replicas hold the same bytes, and these are decoded once. */
  private StoredRecord mergeNext() {
    stay();
    var key = streams.element().key();
    var merged = StoredRecord.EMPTY;
    byte[] last = null;
    while (!streams.isEmpty() && Arrays.equals(streams.element().key(), key)) {
      var stream = streams.remove();
      try {
        var encoded = stream.record();
        merged = Arrays.equals(encoded, last) ? merged : merged.merge(RecordCodec.decode(encoded));
        last = encoded;
        advance(stream);
      } catch (IOException lost) {
        onLost(stream.node, lost);
      }
    }
    return merged;
  }

  private void advance(CopyStream stream) {
    try {
      if (stream.nextKey()) {
        streams.add(stream);
      }
    } catch (IOException lost) {
      onLost(stream.node, lost);
    }
  }

  private void onLost(NodeId node, IOException lost) {
    copied.remove(node);
    if (!run.covers(copied)) {
      throw new BackupException("the copy of " + host.view().get().name(node) + " is lost, and the others are not"
          + " enough: " + lost.getMessage(), lost);
    }
  }

  /** While the snapshot makes progress, also those nodes keep their copies whose next record is far ahead. */
  private void stay() {
    long nowMillis = SystemClock.now().steadyMillis();
    if (nowMillis - stayedMillis > STAY_MILLIS) {
      stayedMillis = nowMillis;
      copied.forEach(node -> tell(node, SnapshotCopy.Question.STAY));
    }
  }

  private CompletableFuture<List<Bytes>> ask(NodeId node, long piece) {
    return nodes.apply(node, new SnapshotCopy.Question(id, piece).encoded()).thenApply(
        answers -> answers.isEmpty() && !host.view().get().isAlive(node)
            ? List.of(SnapshotCopy.failed("it is down"))
            : answers);
  }

  private void tell(NodeId node, long signal) {
    var unused = ask(node, signal);
  }

  /** The next start deletes what is left. */
  static void delete(Path directory) {
    try {
      DirectoryTree.delete(directory);
    } catch (IOException failed) {
      LOG.warn("{} cannot be deleted: {}", directory, failed.toString());
    }
  }

  /** A node that was left out may have a copy too. */
  @Override
  public void close() {
    host.view().get().ringMembers().forEach(member -> tell(member.id(), SnapshotCopy.Question.END));
  }
}
