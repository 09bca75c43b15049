package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.HashedKeys;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The pieces of large batches at a replica. They are rows of the ledger, and memory holds only the hashes of their
 * keys.
 *
 * <p>
 * Before the vote, the replica has promised nothing. It drops the pieces if their executor is silent, or after a
 * restart. From the vote on, they stay as long as the entry of their batch locks. After a commit they are merged one at
 * a time, between the steps of other batches. All keys stay locked until the last one is merged.
 *
 * <pre>
 * row = 'p' id (8) number (4) to the keys of a piece
 * </pre>
 */
final class StagedPieces {
  private static final byte PIECE = 'p';
  private static final long SILENT_MILLIS = 8_000;
  private static final int MOST_BATCHES = 16;
  private static final StoreAnswer.Failed UNREADABLE = new StoreAnswer.Failed(StoreAnswer.Cause.DISK,
      "the replica cannot read a piece of a batch");

  private final LedgerStore store;
  private final KeyLocks locks;
  private final Entries entries;
  private final Map<Long, Staged> batches = new LinkedHashMap<>();
  /** The rows of dropped batches that the disk has not deleted yet. */
  private final List<LedgerStore.Row> dropped = new ArrayList<>();

  private static final class Staged {
    /** The {@link DiskRoom#mergeBytes} of each piece, by its number. */
    private final NavigableMap<Integer, Long> pieces = new TreeMap<>();
    private long unmergedBytes;
    private final BitSet slots = new BitSet();
    private final BitSet writtenSlots = new BitSet();
    private HashedKeys keys = new HashedKeys();
    private long untilMillis = Long.MIN_VALUE;
    private int lastMerged = -1;
    /** Whether the last attempt to merge a piece has succeeded. */
    private boolean isMerging;

    private void add(int number, List<KeyPart> parts) {
      long bytes = DiskRoom.mergeBytes(parts);
      unmergedBytes += pieces.putIfAbsent(number, bytes) == null ? bytes : 0;
    }
  }

  StagedPieces(LedgerStore store, KeyLocks locks, Entries entries) {
    this.store = store;
    this.locks = locks;
    this.entries = entries;
    store.keepRoom(0);
  }

  static boolean isRow(Bytes name) {
    return name.size() > 0 && name.at(0) == PIECE;
  }

  void load(Bytes name, Bytes value) {
    var in = new ByteReader(name.array(), 1, name.size());
    long id = in.i64();
    var parts = BatchCodec.readPiece(value);
    batches.computeIfAbsent(id, first -> new Staged()).add(in.i32(), parts);
    lock(id, parts);
    store.keepRoom(unmergedBytes());
  }

  /** The room that the merge of all pieces still needs. */
  long unmergedBytes() {
    return batches.isEmpty() ? 0 : batches.values().stream().mapToLong(staged -> staged.unmergedBytes).sum();
  }

  boolean isEmpty() { return batches.isEmpty() && dropped.isEmpty(); }

  boolean has(long id) {
    return batches.containsKey(id);
  }

  /** Whether the batch may get further pieces. If so, it stays for some more seconds. */
  boolean admits(long id, Moment now) {
    boolean admits = entries.find(id) == null && (has(id) ? isFresh(id, now) : batches.size() < MOST_BATCHES);
    // A late deletion must not hit the rows of new pieces.
    admits &= has(id) || dropped.stream().noneMatch(row -> batchOf(row.name()) == id);
    if (admits) {
      batches.computeIfAbsent(id, first -> new Staged()).untilMillis = now.steadyMillis() + SILENT_MILLIS;
    }
    return admits;
  }

  /** The batch gets no vote of this replica, and its keys become free. */
  void abandon(long id) {
    if (has(id)) {
      batches.get(id).untilMillis = Long.MIN_VALUE;
    }
  }

  private boolean isFresh(long id, Moment now) {
    return batches.get(id).untilMillis > now.steadyMillis();
  }

  void lock(long id, List<KeyPart> parts) {
    var staged = batches.get(id);
    for (var part : parts) {
      staged.keys = staged.keys.with(HashedKeys.hash(part.key()));
      staged.slots.set(part.key().slot());
      if (part.isWritten()) {
        staged.writtenSlots.set(part.key().slot());
      }
    }
    publish();
  }

  private void publish() {
    locks.publish(batches.entrySet().stream()
        .map(it -> new KeyLocks.Wide(it.getKey(), it.getValue().keys, (BitSet) it.getValue().writtenSlots.clone()))
        .toList());
  }

  Optional<StoreAnswer.Failed> write(BatchStep.Stage piece, List<KeyPart> parts) {
    var failure = store
        .write(List.of(new LedgerStore.Row(name(piece.batch(), piece.number()), Optional.of(piece.parts()))));
    if (failure.isEmpty()) {
      batches.get(piece.batch()).add(piece.number(), parts);
      store.keepRoom(unmergedBytes());
    }
    return failure;
  }

  /** How many pieces of the batch a vote may rely on. */
  int count(long id, Moment now) {
    return has(id) && isFresh(id, now) ? batches.get(id).pieces.size() : 0;
  }

  IntStream slots(long id) {
    return has(id) ? batches.get(id).slots.stream() : IntStream.empty();
  }

  boolean hasUnmerged(long id) {
    return has(id) && batches.get(id).pieces.higherKey(batches.get(id).lastMerged) != null;
  }

  List<Long> halfMerged() {
    return batches.isEmpty()
        ? List.of()
        : batches.keySet().stream().filter(id -> batches.get(id).lastMerged >= 0 && hasUnmerged(id)).toList();
  }

  boolean isMerging(long id) {
    return has(id) && batches.get(id).isMerging;
  }

  /** Merges the next piece of a committed batch. Returns why it has not. */
  Optional<StoreAnswer> mergeNext(long id) {
    var staged = batches.get(id);
    int number = staged.pieces.higherKey(staged.lastMerged);
    var row = store.read(name(id, number));
    var commits = RecordTask.commits(entries.find(id).open.header(),
        BatchCodec.readPiece(row.orElse(Bytes.EMPTY)).stream().filter(KeyPart::isWritten).toList());
    var failure = row.isEmpty()
        ? Optional.<StoreAnswer>of(UNREADABLE)
        : store.perform(commits).stream().filter(StoreAnswer.Failed.class::isInstance).findFirst();
    if (failure.isEmpty()) {
      staged.lastMerged = number;
      staged.unmergedBytes -= staged.pieces.get(number);
      store.keepRoom(unmergedBytes());
    }
    staged.isMerging = failure.isEmpty() && hasUnmerged(id);
    return failure;
  }

  /** Drops the pieces and locks that no batch needs. The entries must be written, or a restart could lack pieces. */
  void dropUnneeded(Moment now) {
    for (long id : List.copyOf(batches.keySet())) {
      if (entries.find(id) == null ? !isFresh(id, now) : !entries.isLocking(id)) {
        batches.remove(id).pieces.keySet()
            .forEach(number -> dropped.add(new LedgerStore.Row(name(id, number), Optional.empty())));
        store.keepRoom(unmergedBytes());
        publish();
      }
    }
    if (!dropped.isEmpty() && store.write(dropped).isEmpty()) {
      dropped.clear();
    }
  }

  private static long batchOf(Bytes name) {
    return new ByteReader(name.array(), 1, name.size()).i64();
  }

  private static Bytes name(long id, int number) {
    return new ByteWriter(1 + Long.BYTES + Integer.BYTES).u8(PIECE).i64(id).i32(number).finish();
  }
}
