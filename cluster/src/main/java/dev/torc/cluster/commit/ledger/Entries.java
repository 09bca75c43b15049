package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.table.LongTable;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rows of a ledger, and their indexes in memory. Changes take effect at once, and {@link #write} stores them or
 * takes them back. An ended batch stays for some seconds, so memory holds little of it, and its replies only on disk.
 *
 * <pre>
 * row = 'b' id (8) to an entry | 'f' to the fence (8) | 's' slot (2) to the stamp up to which the slot was copied (8)
 * </pre>
 */
final class Entries {
  private static final byte BATCH = 'b';
  private static final byte FENCE = 'f';
  private static final byte SLOT = 's';
  private static final long[] NO_REQUESTS = {};

  /** What memory holds of each batch. */
  static final class Kept {
    final long id;
    final long stampMillis;
    final long keepMillis;
    final List<NodeId> voters;
    final Optional<Verdict> verdict;

    /** Null once the outcome is known. */
    final Entry open;
    private final char[] slots;

    /** Those that are applied, or may be. */
    private final long[] requests;

    private Kept(Entry entry, List<NodeId> voters) {
      var header = entry.header();
      this.id = header.id();
      this.stampMillis = header.stampMillis();
      this.keepMillis = header.keepMillis();
      this.voters = voters;
      this.verdict = entry.verdict();
      this.open = verdict.isEmpty() ? entry : null;
      this.slots = new char[header.places().size()];
      for (int i = 0; i < slots.length; i++) {
        slots[i] = (char) header.places().get(i).slot();
      }
      var replies = entry.batch().replies();
      this.requests = entry.isLocking() || entry.isCommitted() ? new long[replies.size()] : NO_REQUESTS;
      Arrays.setAll(requests, i -> replies.get(i).request());
    }

    boolean isLocking() { return open != null && open.isLocking(); }

    /** With its places in the indexes. Executors limit the values of open batches. */
    long bytes() {
      return 160 + 2L * slots.length + 32L * requests.length;
    }

    boolean hasReplies() {
      return requests.length > 0;
    }

    boolean isIn(SlotRange range) {
      for (char slot : slots) {
        if (range.covers(slot)) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * A batch that locks keys here.
   *
   * @param turn of this node among the voters. They start their recoveries one after the other, so that the first one
   *   is not preempted
   */
  record Locking(BatchHeader header, long sinceMillis, long patienceMillis, int turn) {

    long overdueAtMillis() {
      return afterMillis(patienceMillis);
    }

    /** From then on, only a batch with more than the least patience may still be under way. */
    long suspectAtMillis() {
      return afterMillis(Math.min(patienceMillis, BatchHeader.LEAST_PATIENCE_MILLIS));
    }

    private long afterMillis(long millis) {
      return sinceMillis + millis + millis / 4 * turn;
    }
  }

  private interface Undo {
    void run();
  }

  private final LedgerStore store;
  private final KeyLocks locks;
  private final LongTable<Kept> byId = new LongTable<>();
  private final LongTable<Kept> byRequest = new LongTable<>();
  private final Map<Long, Locking> locking = new LinkedHashMap<>();
  private final Map<Integer, Long> copiedUpTo = new TreeMap<>();
  private long fenceMillis;
  private long bytes;

  // Of the batches whose locks have ended.
  private long batches;
  private long requests;
  private long batchBytes;
  private long lockMillis;

  /** Most batches have the voters of the one before, and share its list. */
  private List<NodeId> lastVoters = List.of();
  private final List<LedgerStore.Row> unwritten = new ArrayList<>();
  private final List<Undo> undos = new ArrayList<>();
  private final ByteWriter out = new ByteWriter(0);

  Entries(LedgerStore store, KeyLocks locks) {
    this.store = store;
    this.locks = locks;
  }

  static boolean isBatch(Bytes name) {
    return name.size() > 0 && name.at(0) == BATCH;
  }

  /** @throws MalformedException if the row is damaged */
  void load(Bytes name, Bytes value, Moment now) {
    var in = new ByteReader(name.array());
    int kind = in.u8();
    switch (kind) {
      case BATCH -> {
        var entry = Entry.decode(value);
        // The time before this process counts towards the patience.
        long ageMillis = Math.clamp(now.wallMillis() - entry.header().stampMillis(), 0,
            entry.header().patienceMillis());
        replace(entry.header().id(), new Kept(entry, entry.header().voters()), now.plus(-ageMillis));
      }
      case FENCE -> fenceMillis = new ByteReader(value.array()).i64();
      case SLOT -> copiedUpTo.put(in.u16(), new ByteReader(value.array()).i64());
      default -> throw new MalformedException("a row of kind " + kind);
    }
  }

  /** Null if the batch is unknown. */
  Kept find(long id) {
    return byId.find(id);
  }

  /** The committed or locking batch that has the request; null if there is none. */
  Kept findByRequest(long request) {
    return byRequest.find(request);
  }

  List<Kept> all() {
    return byId.values();
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() { return byId.size() == 0; }

  LedgerFigures figures(long differences) {
    return new LedgerFigures(byId.size(), bytes, differences, batches, requests, batchBytes, lockMillis);
  }

  Collection<Locking> locking() {
    return locking.values();
  }

  boolean isLocking(long id) {
    return locking.containsKey(id);
  }

  /** Empty unless the batch has a yes and no outcome. */
  List<KeyPart> lockedKeys(long id) {
    return isLocking(id) ? find(id).open.batch().keys() : List.of();
  }

  /** A client has waited long for this batch. So its locks only get the time of one usual commit. */
  void hasten(long id) {
    locking.computeIfPresent(id,
        (key, it) -> new Locking(it.header, it.sinceMillis, it.header.patienceMillis() / BatchHeader.HASTENED_PARTS,
            it.turn));
  }

  /** The row of a batch; empty if it cannot be read. */
  Optional<Bytes> row(long id) {
    var name = name(id);
    for (var row : unwritten.reversed()) {
      if (row.name().equals(name)) {
        return row.value();
      }
    }
    return store.read(name);
  }

  long fenceMillis() {
    return fenceMillis;
  }

  /** The replica takes no part in batches of the slot up to this stamp. */
  long copiedUpToMillis(int slot) {
    return copiedUpTo.isEmpty() ? 0 : copiedUpTo.getOrDefault(slot, 0L);
  }

  void put(Entry entry, Moment now) {
    long id = entry.header().id();
    lastVoters = lastVoters.equals(entry.header().voters()) ? lastVoters : entry.header().voters();
    var before = replace(id, new Kept(entry, lastVoters), now);
    note(name(id), Optional.of(entry.encoded(out)), () -> replace(id, before, now));
  }

  void remove(long id, Moment now) {
    var before = replace(id, null, now);
    note(name(id), Optional.empty(), () -> replace(id, before, now));
  }

  void raiseFence(long stampMillis) {
    long before = fenceMillis;
    if (stampMillis > before) {
      fenceMillis = stampMillis;
      note(Bytes.of(new byte[] {FENCE}), Optional.of(BigEndian.of(stampMillis)), () -> fenceMillis = before);
    }
  }

  void onCopied(int slot, long stampMillis) {
    long before = copiedUpToMillis(slot);
    if (stampMillis > before) {
      copiedUpTo.put(slot, stampMillis);
      note(Bytes.of(new ByteWriter(3).u8(SLOT).u16(slot).toArray()), Optional.of(BigEndian.of(stampMillis)),
          () -> copiedUpTo.put(slot, before));
    }
  }

  /** The number of changes since the last {@link #write}. */
  int unwritten() {
    return unwritten.size();
  }

  /** Stores the changes since the last call. If that fails, they are taken back. */
  Optional<StoreAnswer.Failed> write() {
    if (unwritten.isEmpty()) {
      return Optional.empty();
    }
    var failure = store.write(unwritten);
    if (failure.isPresent()) {
      undos.reversed().forEach(Undo::run);
    }
    unwritten.clear();
    undos.clear();
    return failure;
  }

  private void note(Bytes name, Optional<Bytes> value, Undo undo) {
    unwritten.add(new LedgerStore.Row(name, value));
    undos.add(undo);
  }

  /** Returns what was kept before. Null stands for nothing. */
  private Kept replace(long id, Kept next, Moment now) {
    var before = byId.remove(id);
    bytes += (next == null ? 0 : next.bytes()) - (before == null ? 0 : before.bytes());
    if (before != null) {
      for (long request : before.requests) {
        if (byRequest.find(request) == before) {
          byRequest.remove(request);
        }
      }
    }
    if (next != null) {
      byId.put(id, next);
      for (long request : next.requests) {
        var other = byRequest.find(request);
        if (other == null || other.verdict.isEmpty()) {
          byRequest.put(request, next);
        }
      }
    }
    if (next != null && next.isLocking()) {
      var header = next.open.header();
      locks.lock(id, next.open.batch().keys());
      int turn = Math.clamp(header.voters().indexOf(store.self()), 0, 4);
      locking.putIfAbsent(id, new Locking(header, now.steadyMillis(), header.patienceMillis(), turn));
    } else if (before != null && before.isLocking()) {
      locks.unlock(id, before.open.batch().keys());
      lockMillis += now.steadyMillis() - locking.remove(id).sinceMillis;
      batches++;
      requests += before.requests.length;
      batchBytes += before.open.batch().bytes();
    }
    return before;
  }

  private static Bytes name(long id) {
    var name = new byte[1 + Long.BYTES];
    name[0] = BATCH;
    BigEndian.put(id, name, 1);
    return Bytes.of(name);
  }
}
