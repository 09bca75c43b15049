package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.engine.config.Forgotten;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The state of each slot beside its records, as in {@link Table#META}: the era since which the slot is catching up. The
 * slot's shard changes the state here after it is on disk. Any thread may read whether a slot is whole.
 */
public final class SlotBook implements SlotStates {
  private static final long WHOLE = 0;
  private static final long AWAITS_SALVAGE = Long.MIN_VALUE;
  /**
   * Set together with {@link #AWAITS_SALVAGE}: the slot has also lost records that were acknowledged after the other
   * database was set aside. That database does not have them.
   */
  private static final long LOST_RECORDS = 1L << 62;
  private static final long LOST_PROMISES = 1L << 61;
  private static final long SALVAGE = AWAITS_SALVAGE | LOST_RECORDS | LOST_PROMISES;

  /**
   * For each slot the era times 4, plus 2 if it lacks records, plus 1 if it lacks promises. Negative while the slot
   * waits for salvage from a database that was set aside.
   */
  private final AtomicLongArray marks = new AtomicLongArray(Slot.COUNT);
  private final AtomicInteger catchingUp = new AtomicInteger();
  private final AtomicInteger awaiting = new AtomicInteger();
  private final AtomicLong acceptedLosses = new AtomicLong();
  /** Rises after each change of a mark or an acceptance. */
  private final AtomicLong changes = new AtomicLong();
  private volatile Report report = new Report(0, SlotSet.NONE);
  private volatile boolean hasSalvage;
  private volatile boolean isInDoubt;
  /** The era since which slots lack only the writes that this node missed while it was absent; 0 if there is none. */
  private volatile long awayEra;
  /** For each slot, the epoch of the last {@link dev.torc.cluster.data.storage.SlotStep.Gain}. */
  private final AtomicLongArray gainedIn = new AtomicLongArray(Slot.COUNT);
  /** For each slot, how many records this process has copied from other nodes. */
  private final AtomicLongArray copied = new AtomicLongArray(Slot.COUNT);
  /** For each slot, the mark of what an owner that stays still has to take from the others. It is not on disk. */
  private final AtomicLongArray wanted = new AtomicLongArray(Slot.COUNT);
  private final AtomicInteger wanting = new AtomicInteger();
  /** For each slot, the era of the loss that the operator has accepted; 0 if there is none. It is not on disk. */
  private final AtomicLongArray accepted = new AtomicLongArray(Slot.COUNT);

  /**
   * Reads the state from the tables. No other thread may use this object meanwhile.
   *
   * @param hasSalvage whether a database that was set aside is still to be read; if not, no slot waits for salvage
   */
  public void load(Tables tables, boolean hasSalvage) throws RocksDBException {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      setMark(slot, WHOLE);
      gainedIn.set(slot, 0);
      accepted.set(slot, 0);
      setWanted(slot, Wholeness.WHOLE);
    }
    awayEra = tables.metaNumber(MetaKey.AWAY.bytes(), 0);
    this.hasSalvage = hasSalvage;
    long kept = hasSalvage ? -1 : ~SALVAGE;
    each(tables, MetaKey.CATCHING_UP.bytes(), (slot, value) -> setMark(slot, value.getLong() & kept));
    each(tables, MetaKey.GAINED.bytes(), (slot, value) -> gainedIn.set(slot, value.getLong()));
  }

  /**
   * Adds to the batch that every slot is catching up since this era. Slots that may have lost promises before keep that
   * mark.
   */
  static void forgetAll(Tables tables, WriteBatch batch, long era, boolean promises) throws RocksDBException {
    var before = new long[Slot.COUNT];
    each(tables, MetaKey.CATCHING_UP.bytes(), (slot, value) -> before[slot] = value.getLong());
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      put(tables, batch, slot, forget(before[slot], era, promises));
    }
  }

  /**
   * Adds to the batch that every slot of a new database waits for salvage.
   *
   * @param lost what the databases that were set aside lack in any case
   */
  static void awaitSalvage(Tables tables, WriteBatch batch, long era, Forgotten lost) throws RocksDBException {
    long mark = mark(Wholeness.WHOLE.forget(era, true)) | AWAITS_SALVAGE
        | (lost == Forgotten.NOTHING ? 0 : LOST_RECORDS) | (lost == Forgotten.EVERYTHING ? LOST_PROMISES : 0);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      put(tables, batch, slot, mark);
    }
  }

  /** Whether a slot may have lost acknowledged data, according to the tables. */
  static boolean hasForgotten(Tables tables) throws RocksDBException {
    long away = tables.metaNumber(MetaKey.AWAY.bytes(), 0);
    var found = new boolean[1];
    each(tables, MetaKey.CATCHING_UP.bytes(), (slot, value) -> found[0] |= parse(value.getLong(), away).hasForgotten());
    return found[0];
  }

  /**
   * Adds to the batch whether every slot is catching up only because the node was absent.
   *
   * @param wasAway whether no data was lost, neither now nor before
   */
  static void writeAway(Tables tables, WriteBatch batch, long era, boolean wasAway) throws RocksDBException {
    if (wasAway) {
      tables.put(batch, Table.META, MetaKey.AWAY.bytes(), Incarnation.number(era));
    } else {
      tables.delete(batch, Table.META, MetaKey.AWAY.bytes());
    }
  }

  private static long forget(long mark, long era, boolean promises) {
    long lost = mark < 0 ? LOST_RECORDS | (promises ? LOST_PROMISES : 0) : 0;
    return mark(parse(mark).forget(era, promises)) | mark & SALVAGE | lost;
  }

  /**
   * Marks that the slot may have lost any data. The caller writes the mark to disk with
   * {@link #write(Tables, WriteBatch, int)}.
   */
  public void forget(int slot, long era) {
    accepted.set(slot, 0);
    setMark(slot, forget(marks.get(slot), era, true));
  }

  public void write(Tables tables, WriteBatch batch, int slot) throws RocksDBException {
    put(tables, batch, slot, marks.get(slot));
  }

  /** A reader that sees a slot as incomplete also sees the trees that belong to that state. */
  @Override
  public Wholeness wholeness(int slot) {
    return parse(marks.getAcquire(slot), awayEra);
  }

  @Override
  public Wholeness lacking(int slot) {
    var wholeness = wholeness(slot);
    return wholeness.isWhole() ? wanted(slot) : wholeness;
  }

  /** What an owner that stays has to take from the others. It has lost nothing itself. */
  public Wholeness wanted(int slot) {
    var more = parse(wanted.get(slot));
    return more.isWhole() ? more : Wholeness.WHOLE.miss(more.since());
  }

  public void setWanted(int slot, Wholeness more) {
    long mark = mark(more);
    long before = wanted.getAndSet(slot, mark);
    wanting.addAndGet((mark == WHOLE ? 0 : 1) - (before == WHOLE ? 0 : 1));
  }

  /** An owner that stays has nothing more to take if the move was called off. */
  public void onRing(Ring ring) {
    for (int slot = 0; wanting.get() > 0 && slot < Slot.COUNT; slot++) {
      if (wanted.get(slot) != WHOLE && ring.since(slot) != gainedIn(slot)) {
        setWanted(slot, Wholeness.WHOLE);
      }
    }
  }

  /** Whether the database may be an older copy ({@code RocksEngine.doubt}). */
  public boolean isInDoubt() {
    return isInDoubt;
  }

  public void doubt(boolean newDoubt) {
    isInDoubt = newDoubt;
  }

  /**
   * The state on which the replica may rely now. While in doubt, it does not know all its promises, although it has
   * nothing to catch up with.
   *
   * @param era the current one
   */
  public Wholeness believed(int slot, long era) {
    // The marks of all slots do not fit into the processor's cache.
    var known = catchingUp.get() == 0 ? Wholeness.WHOLE : wholeness(slot);
    return isInDoubt ? new Wholeness(known.isWhole() ? era : known.since(), known.isCatchingUp(), true) : known;
  }

  @Override
  public long gainedIn(int slot) {
    return gainedIn.get(slot);
  }

  /** Adds to the batch that this node is a next owner of the slot since this epoch, and was no owner before. */
  public static void writeGain(Tables tables, WriteBatch batch, int slot, long epoch) throws RocksDBException {
    tables.put(batch, Table.META, MetaKey.numbered(MetaKey.GAINED.bytes(), slot), Incarnation.number(epoch));
  }

  /** The slot is marked as one that this node gains. */
  public void onGained(int slot, long epoch) {
    gainedIn.set(slot, epoch);
    accepted.set(slot, 0);
    changes.incrementAndGet();
  }

  public void onCopied(int slot, int records) {
    copied.addAndGet(slot, records);
  }

  /** Unlike the number of keys, this also rises with tombstones, and with records that the store had before. */
  public long copied(int slot) {
    return copied.get(slot);
  }

  /** The operator accepts what the slot has lost so far. Any thread may call this. */
  public void acceptLoss(int slot) {
    accepted.set(slot, wholeness(slot).since());
    awaitUncertain(slot);
    changes.incrementAndGet();
  }

  private record Report(long changes, SlotSet slots) {}

  /** Each member may ask for this once a second. */
  @Override
  public SlotSet needingProof() {
    long now = changes.get();
    var known = report;
    if (known.changes != now) {
      known = new Report(now, SlotStates.super.needingProof());
      report = known;
    }
    return known.slots;
  }

  @Override
  public boolean isLossAccepted(int slot) {
    long era = accepted.get(slot);
    return era != 0 && era == wholeness(slot).since();
  }

  @Override
  public boolean isCatchingUp() { return catchingUp.get() > 0 || wanting.get() > 0; }

  @Override
  public boolean awaitsSalvage(int slot) {
    return marks.getOpaque(slot) < 0;
  }

  /** Whether one of these slots waits for salvage. */
  public boolean awaitsSalvage(int first, int last) {
    boolean awaits = false;
    for (int slot = first; awaiting() > 0 && !awaits && slot <= last; slot++) {
      awaits = awaitsSalvage(slot);
    }
    return awaits;
  }

  /** The number of slots that wait for salvage. */
  public int awaiting() {
    return awaiting.get();
  }

  /** Called when no database that was set aside is read any more. */
  public void onSalvageEnded() {
    hasSalvage = false;
  }

  /** Rises whenever a slot waits for salvage again, because its loss was accepted. */
  public long acceptedLosses() {
    return acceptedLosses.get();
  }

  /** The uncertain records of a database that was set aside are better than none. They come before the catching up. */
  private void awaitUncertain(int slot) {
    long mark = marks.get(slot);
    if (hasSalvage && mark > 0 && parse(mark).lacksPromises() && marks.compareAndSet(slot, mark, mark | SALVAGE)) {
      awaiting.incrementAndGet();
      acceptedLosses.incrementAndGet();
    }
  }

  /**
   * The state of a slot after its salvage.
   *
   * @param isCatchingUp whether the salvaged data lacks records
   * @param lacksPromises whether the salvaged data lacks promises
   */
  public Wholeness salvaged(int slot, boolean isCatchingUp, boolean lacksPromises) {
    long mark = marks.get(slot);
    boolean records = isCatchingUp || (mark & LOST_RECORDS) != 0;
    boolean promises = lacksPromises || (mark & LOST_PROMISES) != 0;
    return records || promises ? new Wholeness(parse(mark).since(), records, promises) : Wholeness.WHOLE;
  }

  /** The answer, marked as partial if one of these slots lacks records, or the locks of committed batches. */
  public StoreAnswer marked(StoreAnswer answer, List<SlotRange> ranges, ScanPoint from, ScanPoint to) {
    if (!isCatchingUp()) {
      return answer;
    }
    return StoreAnswer.CatchingUp.ifAny(ranges.stream()
        .flatMapToInt(it -> IntStream.rangeClosed(Math.max(from.slot(), it.from()), Math.min(to.slot(), it.to())))
        .mapToObj(this::wholeness).filter(it -> !it.isWhole()), answer);
  }

  /** Writes the state of a slot that does not wait for salvage, or no longer does. */
  public static void write(Tables tables, WriteBatch batch, int slot, Wholeness wholeness) throws RocksDBException {
    put(tables, batch, slot, mark(wholeness));
  }

  private static void put(Tables tables, WriteBatch batch, int slot, long mark) throws RocksDBException {
    var key = MetaKey.numbered(MetaKey.CATCHING_UP.bytes(), slot);
    if (mark == WHOLE) {
      tables.delete(batch, Table.META, key);
    } else {
      tables.put(batch, Table.META, key, Incarnation.number(mark));
    }
  }

  public void onWholeness(int slot, Wholeness wholeness) {
    setMark(slot, mark(wholeness));
  }

  private static long mark(Wholeness wholeness) {
    return wholeness.since() << 2 | (wholeness.isCatchingUp() ? 2 : 0) | (wholeness.lacksPromises() ? 1 : 0);
  }

  /**
   * Promises are lost only together with records, and are the last to be complete again. So a slot that lacks only
   * records has lost nothing since that era.
   */
  private static Wholeness parse(long marked, long awayEra) {
    var found = parse(marked);
    boolean wasAway = found.isCatchingUp() && !found.lacksPromises() && found.since() == awayEra
        && (marked & SALVAGE) == 0;
    return wasAway ? new Wholeness(awayEra, true, false, true) : found;
  }

  private static Wholeness parse(long marked) {
    long mark = marked & ~SALVAGE;
    return mark == WHOLE ? Wholeness.WHOLE : new Wholeness(mark >>> 2, (mark & 2) != 0, (mark & 1) != 0);
  }

  private void setMark(int slot, long mark) {
    long before = marks.getAndSet(slot, mark);
    catchingUp.addAndGet((mark == WHOLE ? 0 : 1) - (before == WHOLE ? 0 : 1));
    awaiting.addAndGet((mark < 0 ? 1 : 0) - (before < 0 ? 1 : 0));
    changes.incrementAndGet();
  }

  private interface Entry {
    void on(int slot, ByteBuffer value);
  }

  private static void each(Tables tables, byte[] prefix, Entry entry) throws RocksDBException {
    try (var all = tables.iterate(Table.META)) {
      for (all.seek(prefix); all.isValid() && MetaKey.startsWith(all.key(), prefix); all.next()) {
        entry.on(DiskKey.slot(all.key(), prefix.length), ByteBuffer.wrap(all.value()));
      }
    }
  }
}
