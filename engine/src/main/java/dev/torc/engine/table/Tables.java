package dev.torc.engine.table;

import dev.torc.cluster.data.storage.StoreStep.Scan;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.LogFile;
import dev.torc.engine.files.LogReach;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One opening of the database: its handle, the handles of its tables, and their native objects. They are closed in the
 * order that RocksDB requires.
 */
public final class Tables implements AutoCloseable {
  /** The name of the database's directory in the data directory. */
  public static final String DIRECTORY = "rocksdb";

  /** A copy has ended after so many calls of {@link #paceCompactions} without a record. */
  private static final int LOOKS_AFTER_COPY = 4;
  private static final ThreadLocal<byte[]> READ_BUFFER = ThreadLocal.withInitial(() -> new byte[0]);
  private final Tuning tuning;
  /** By the ordinal of the table; null while the database has no such table. */
  private final AtomicReferenceArray<ColumnFamilyHandle> handles = new AtomicReferenceArray<>(Table.values().length);
  private final Journal journal = new Journal(this);
  private final ChangeRows changes = new ChangeRows(this);
  private final Summarized summarized = new Summarized(this);
  private final RocksDB db;
  private final ReadOptions reads = new ReadOptions().setVerifyChecksums(true);
  private final ReadOptions scans = new ReadOptions().setVerifyChecksums(true).setFillCache(false);
  private final boolean isAlwaysSynced;
  /**
   * While flushes and compactions are behind, RocksDB delays writes without a time limit. With this option such writes
   * fail instead ({@code WriteStall}).
   */
  private final WriteOptions writes = new WriteOptions().setNoSlowdown(true);
  private final WriteOptions syncedWrites = new WriteOptions().setNoSlowdown(true).setSync(true);
  /** For writes that must succeed even if they wait. */
  private final WriteOptions patientWrites = new WriteOptions().setSync(true);
  /** The number of writes without a sync of their own, and how many of them are known to be on disk. */
  private final AtomicLong unsyncedWrites = new AtomicLong();
  private final AtomicLong onDisk = new AtomicLong();
  /** By the ordinal of the table. */
  private final List<Waste> wastes = Stream.generate(Waste::new).limit(Table.values().length).toList();
  private final HintTally hints = new HintTally();
  private final Watermarks watermarks = new Watermarks();
  private final Map<Table, BlobCleaning> cleanings = new EnumMap<>(Table.class);
  private LevelZero levelZero = LevelZero.USUAL;
  /** A change of the options may take effect although it fails. */
  private boolean isLevelZeroSet = true;
  private final AtomicInteger looksOfCopy = new AtomicInteger();
  private LogReach reach = LogReach.inProcess();
  /** Whether there may be a key outside database 0. It stays true if the last one is deleted. */
  private volatile boolean hasOthers;

  private Tables(Tuning tuning, RocksDB db, List<Table> tables, List<ColumnFamilyHandle> opened, WriteSync sync) {
    this.tuning = tuning;
    this.db = db;
    for (int i = 0; i < tables.size(); i++) {
      handles.set(tables.get(i).ordinal(), opened.get(i));
    }
    this.isAlwaysSynced = sync == WriteSync.ALWAYS;
  }

  /** Opens as after a power cut: the log is read up to the first incomplete entry. */
  public static Tables open(Path directory, EngineConfig config) throws RocksDBException {
    return open(directory, config, WALRecoveryMode.PointInTimeRecovery);
  }

  /**
   * Opens as after the end of a process alone: only the last entry of a log may be incomplete. Other damage in a log is
   * an error, and then nothing is changed.
   */
  public static Tables openWithWholeLog(Path directory, EngineConfig config) throws RocksDBException {
    return open(directory, config, WALRecoveryMode.TolerateCorruptedTailRecords);
  }

  private static Tables open(Path directory, EngineConfig config, WALRecoveryMode log) throws RocksDBException {
    var tuning = new Tuning(config);
    tuning.options().setWalRecoveryMode(log);
    try {
      var tables = tablesToOpen(directory, tuning);
      var handles = new ArrayList<ColumnFamilyHandle>();
      var db = RocksDB.open(tuning.options(), directory.toString(), tuning.families(tables), handles);
      return new Tables(tuning, db, tables, handles, config.writeSync()).withOthers().withHeldFiles();
    } catch (RocksDBException failed) {
      tuning.close();
      throw failed;
    }
  }

  /** Opens for reading only, and changes no readable byte. The log is read up to its first incomplete entry. */
  public static Tables openForReading(Path directory, EngineConfig config) throws RocksDBException {
    return openForReading(directory, config, true, options -> {});
  }

  /** @param verifiesLogs whether it notices a log that is missing or ends early */
  public static Tables openForReading(Path directory, EngineConfig config, boolean verifiesLogs,
      Consumer<DBOptions> changes) throws RocksDBException {
    var tuning = new Tuning(config, verifiesLogs);
    changes.accept(tuning.options().setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery));
    try {
      var tables = tablesToOpen(directory, tuning);
      var handles = new ArrayList<ColumnFamilyHandle>();
      var db = RocksDB.openReadOnly(tuning.options(), directory.toString(), tuning.families(tables), handles);
      return new Tables(tuning, db, tables, handles, config.writeSync()).withOthers();
    } catch (RocksDBException failed) {
      tuning.close();
      throw failed;
    }
  }

  /** Each opening begins here, before RocksDB reads a manifest or a log. */
  private static List<Table> tablesToOpen(Path directory, Tuning tuning) throws RocksDBException {
    var logs = tuning.options().walDir();
    try {
      for (var manifest : new DatabaseFiles(directory).manifests()) {
        LogFile.maskRecycledTypes(manifest);
      }
      for (var log : new DatabaseFiles(logs.isEmpty() ? directory : Path.of(logs)).logs()) {
        LogFile.maskRecycledTypes(log);
      }
    } catch (IOException failed) {
      var what = "the logs of " + directory + " cannot be prepared for reading: " + failed;
      throw new RocksDBException(what, new Status(Status.Code.IOError, Status.SubCode.None, what));
    }
    return Tuning.tables(directory);
  }

  /** A process that has ended during a copy may leave more flushed files than the usual limit allows. */
  private Tables withHeldFiles() {
    try {
      follow(LevelZero.of(flushedFiles()));
    } catch (RocksDBException notNow) {
      // The next call of paceCompactions repeats it.
    }
    return this;
  }

  /** If a table cannot be read, it may have such a key. */
  private Tables withOthers() {
    for (var table : Table.values()) {
      if (table.beginsWithSlot() && has(table)) {
        try (var entries = iterate(table)) {
          entries.seek(DiskKey.of(ScanPoint.START, true));
          hasOthers |= entries.isValid();
        } catch (RocksDBException damaged) {
          hasOthers = true;
        }
      }
    }
    return this;
  }

  /**
   * Called before the first write; each write is then reported to {@code newReach}. All existing writes are on disk,
   * because RocksDB turns the log that it reads into sorted files when it opens.
   */
  public void tell(LogReach newReach) {
    newReach.onWritten(sequence());
    newReach.onSynced(sequence());
    reach = newReach;
  }

  public LogReach reach() {
    return reach;
  }

  /** The number of the last write. */
  public long sequence() {
    return db.getLatestSequenceNumber();
  }

  /** The present manifest, with the length that is on disk. */
  public DatabaseFiles.Manifest manifest() throws RocksDBException {
    var live = db.getLiveFiles(false);
    var name = live.files.stream().filter(file -> file.contains(DatabaseFiles.MANIFEST)).findAny().orElseThrow();
    return new DatabaseFiles.Manifest(DatabaseFiles.number(Path.of(name)), live.manifestFileSize);
  }

  /** Null if the database has no record. An error is thrown, so it never looks like an absent record. */
  public byte[] record(byte[] key) throws RocksDBException {
    var later = journal.find(key);
    return later == null ? db.get(reads, key) : later;
  }

  /** As {@link #record}, but null also for a larger record. That one never enters the heap. */
  public byte[] recordUpTo(byte[] key, int maxBytes) throws RocksDBException {
    var later = journal.find(key);
    if (later != null) {
      return later.length > maxBytes ? null : later;
    }
    if (READ_BUFFER.get().length != maxBytes) {
      READ_BUFFER.set(new byte[maxBytes]);
    }
    var buffer = READ_BUFFER.get();
    int length = db.get(reads, key, buffer);
    return length == RocksDB.NOT_FOUND || length > maxBytes ? null : Arrays.copyOf(buffer, length);
  }

  /** False also if the table cannot be read. */
  public boolean hasNoRecord() {
    try (var records = iterate(Table.RECORDS)) {
      records.seekToFirst();
      return !records.isValid();
    } catch (RocksDBException damaged) {
      return false;
    }
  }

  /** A reader of records must load it first. */
  public Journal journal() {
    return journal;
  }

  public ChangeRows changes() {
    return changes;
  }

  public byte[] acceptor(byte[] key) throws RocksDBException {
    return db.get(handle(Table.ACCEPTORS), reads, key);
  }

  /** The number of hints, as on disk. */
  public HintTally hints() {
    return hints;
  }

  public byte[] hint(byte[] key) throws RocksDBException {
    return db.get(handle(Table.HINTS), reads, key);
  }

  public Watermarks watermarks() {
    return watermarks;
  }

  public byte[] leftover(byte[] entry) throws RocksDBException {
    return db.get(handle(Table.LEFTOVERS), reads, entry);
  }

  /** Null if the ledger has no such row. */
  public byte[] ledger(byte[] key) throws RocksDBException {
    return has(Table.LEDGER) ? db.get(handle(Table.LEDGER), reads, key) : null;
  }

  public byte[] summary(byte[] key) throws RocksDBException {
    return db.get(handle(Table.SUMMARIES), reads, key);
  }

  public byte[] outline(byte[] key) throws RocksDBException {
    return db.get(handle(Table.OUTLINES), reads, key);
  }

  public Summarized summarized() {
    return summarized;
  }

  public byte[] meta(byte[] key) throws RocksDBException {
    return db.get(handle(Table.META), reads, key);
  }

  /** A number of 8 bytes; {@code absent} if the key has no value. */
  public long metaNumber(byte[] key, long absent) throws RocksDBException {
    var found = meta(key);
    return found == null ? absent : ByteBuffer.wrap(found).getLong();
  }

  /** A cursor without a bound, for work that no request waits for. The caller closes it before this object. */
  public TableCursor iterate(Table table) {
    return new TableCursor(db, handle(table), scans);
  }

  /** The caller closes the cursor before this object, on the same thread. */
  public TableCursor iterate(RowRange range, Budget budget) {
    return iterate(range, budget, false);
  }

  TableCursor iterate(RowRange range, Budget budget, boolean isLazy) {
    return new TableCursor(db, handle(range.table()), range, budget, wastes.get(range.table().ordinal()), isLazy);
  }

  /** By default RocksDB counts each comparison of keys, in a variable of the thread. This ends that for the caller. */
  public void stopCounting() {
    db.setPerfLevel(PerfLevel.DISABLE);
  }

  /** A cursor up to this point, in a table whose keys are {@link DiskKey}s. The caller closes it before this object. */
  public KeyCursor keys(Table table, ScanPoint end, Budget budget) {
    return new KeyCursor(this, table, end, true, hasOthers, budget);
  }

  /** As {@link #keys}, over the records outside database 0. */
  public KeyCursor others(ScanPoint end, Budget budget) {
    return new KeyCursor(this, Table.RECORDS, end, false, true, budget);
  }

  /** As {@link #keys}, without the group of records that the scan does not need. */
  public KeyCursor records(Scan scan, Budget budget) {
    return new KeyCursor(this, Table.RECORDS, ScanPoint.END, scan.includes(0),
        scan.database() != 0 && (hasOthers || !scan.includes(0)), budget);
  }

  /** Whether the database has the table. Only an optional one may be missing. */
  public boolean has(Table table) {
    return handle(table) != null;
  }

  /** Creates an optional table, unless the database has it. */
  public synchronized void create(Table table) throws RocksDBException {
    if (!has(table)) {
      handles.set(table.ordinal(), db.createColumnFamily(tuning.family(table)));
    }
  }

  public void put(WriteBatch batch, Table table, byte[] key, byte[] value) throws RocksDBException {
    if (!has(table)) {
      create(table);
    }
    if (table.beginsWithSlot() && DiskKey.isOutside(key, 0) && !hasOthers) {
      hasOthers = true;
    }
    if (table == Table.RECORDS) {
      batch.put(key, value);
    } else {
      batch.put(handle(table), key, value);
    }
  }

  public void delete(WriteBatch batch, Table table, byte[] key) throws RocksDBException {
    batch.delete(handle(table), key);
    wastes.get(table.ordinal()).onDeleted();
  }

  /** An empty range is skipped, because each deleted range slows reads down. */
  public void delete(WriteBatch batch, RowRange rows) throws RocksDBException {
    try (var first = iterate(rows.table())) {
      first.seek(rows.from().array());
      if (first.isValid() && Arrays.compareUnsigned(first.key(), rows.to().array()) < 0) {
        batch.deleteRange(handle(rows.table()), rows.from().array(), rows.to().array());
      }
    }
  }

  /** Frees the files that have only rows of this range, except the newest ones. The rows must be deleted already. */
  void deleteFiles(RowRange rows) throws RocksDBException {
    db.deleteFilesInRanges(handle(rows.table()), List.of(rows.from().array(), rows.to().array()), false);
  }

  /** Deletes all entries of the slot, in a table whose keys begin with it. */
  public void deleteSlot(WriteBatch batch, Table table, int slot) throws RocksDBException {
    var from = new ScanPoint(slot, 0);
    var to = new ScanPoint(slot + 1, 0);
    batch.deleteRange(handle(table), DiskKey.of(from, false), DiskKey.of(to, false));
    if (hasOthers) {
      batch.deleteRange(handle(table), DiskKey.of(from, true), DiskKey.of(to, true));
    }
  }

  /**
   * The value is on disk when this returns. The sync is not part of the write, because RocksDB lets all other writes
   * wait for a synced one.
   */
  public void putMeta(byte[] key, byte[] value) throws RocksDBException {
    try (var batch = new WriteBatch()) {
      put(batch, Table.META, key, value);
      write(batch);
    }
    sync();
  }

  /** Synced or not, as the engine is configured. */
  public void write(WriteBatch batch) throws RocksDBException {
    write(batch, false);
  }

  /** @param synced whether the batch is on disk when this returns, whatever the configuration says */
  public void write(WriteBatch batch, boolean synced) throws RocksDBException {
    if (synced || isAlwaysSynced) {
      writeSynced(batch, syncedWrites);
    } else {
      writeUnsynced(batch);
    }
  }

  /** Without a sync, whatever the configuration says. */
  public void writeUnsynced(WriteBatch batch) throws RocksDBException {
    db.write(writes, batch);
    unsyncedWrites.incrementAndGet();
    reach.onWritten(sequence());
  }

  /** A synced write that waits while RocksDB delays writes. */
  public void writeSynced(WriteBatch batch) throws RocksDBException {
    writeSynced(batch, patientWrites);
  }

  /** The sync covers all earlier writes too, because there is one log. */
  private void writeSynced(WriteBatch batch, WriteOptions options) throws RocksDBException {
    long before = unsyncedWrites.get();
    long last = sequence() + batch.count();
    db.write(options, batch);
    reach.onWritten(sequence());
    reach.onSynced(last);
    onSynced(before);
  }

  /** Syncs all writes so far, unless they are known to be on disk. */
  public void sync() throws RocksDBException {
    long before = unsyncedWrites.get();
    if (onDisk.get() < before) {
      long last = sequence();
      db.syncWal();
      reach.onSynced(last);
      onSynced(before);
    }
  }

  /** Whether all writes so far are on disk. */
  public boolean isSynced() {
    return onDisk.get() >= unsyncedWrites.get();
  }

  /**
   * Makes a copy of the database in a new directory.
   *
   * @param onFixed is called before any file is written. The copy lacks all later writes
   */
  public void copyTo(Path directory, Runnable onFixed) throws RocksDBException, IOException {
    DatabaseCopy.make(db, directory, onFixed);
  }

  /** Checks each block of each table file, also those that no read needs. The error names the file. */
  public void verify() throws RocksDBException {
    db.verifyChecksum();
  }

  /** Writes the memtables to table files. Then RocksDB can delete the log. */
  public void flush() throws RocksDBException {
    try (var options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      db.flush(options, all());
    }
  }

  /** Rewrites a small table without its deleted entries. */
  public void compact(Table table) throws RocksDBException {
    try (var options = new CompactRangeOptions().setExclusiveManualCompaction(false).setAllowWriteStall(true)) {
      db.compactRange(handle(table), null, null, options);
    }
  }

  /** Rewrites a range of slots without its deleted entries. */
  public void compact(ScanPoint from, ScanPoint to, CompactRangeOptions options) throws RocksDBException {
    compact(DiskKey.of(from, false), DiskKey.of(to, false), options);
    if (hasOthers) {
      compact(DiskKey.of(from, true), DiskKey.of(to, true), options);
    }
  }

  /**
   * Rewrites the files in which cursors have passed too many deleted entries, if there are any.
   *
   * @param memtableBytes of the configuration
   */
  public void compactWaste(long memtableBytes, CompactRangeOptions options) throws RocksDBException {
    // Otherwise RocksDB may only move a file to the last level, with its deleted entries.
    options.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
    for (var table : Table.values()) {
      var due = wastes.get(table.ordinal()).takeDue(
          () -> Math.min(figure(table, "live-sst-files-size"), Tuning.MEMTABLES_IN_COMPACTION * memtableBytes));
      if (due.isPresent()) {
        db.compactRange(handle(table), due.get().from().array(), due.get().to().array(), options);
      }
    }
  }

  private void compact(byte[] from, byte[] to, CompactRangeOptions options) throws RocksDBException {
    db.compactRange(handle(Table.RECORDS), from, to, options);
    db.compactRange(handle(Table.ACCEPTORS), from, to, options);
  }

  /** The disk space that compactions may use. */
  public CompactionRoom room() {
    return tuning.room();
  }

  /** Lets compactions empty the blob files that are worth it, as far as the free space allows. */
  public synchronized void cleanBlobs(long usableBytes) throws RocksDBException {
    for (var table : Tuning.WITH_BLOBS) {
      var wanted = room().cleaning(new BlobCleaning.Files(figure(table, "num-blob-files"),
          figure(table, "live-blob-file-size"), figure(table, "live-blob-file-garbage-size"),
          figure(table, "live-sst-files-size")), usableBytes);
      if (!wanted.isNear(cleanings.getOrDefault(table, BlobCleaning.OFF))) {
        cleanings.put(table, BlobCleaning.UNKNOWN);
        db.setOptions(handle(table), wanted.options());
        cleanings.put(table, wanted);
      }
    }
  }

  /** Records of a copy of slots have arrived. */
  public void onCopied() {
    looksOfCopy.set(LOOKS_AFTER_COPY);
  }

  /** Follows {@link LevelZero}. Called once a second. */
  public synchronized void paceCompactions(long usableBytes) throws RocksDBException {
    follow(levelZero.next(looksOfCopy.getAndUpdate(looks -> Math.max(0, looks - 1)) > 0, flushedFiles(),
        figure(Table.RECORDS, "compaction-pending") > 0, usableBytes / room().blobFileBytes()));
  }

  private synchronized void follow(LevelZero wanted) throws RocksDBException {
    if (wanted != levelZero || !isLevelZeroSet) {
      levelZero = wanted;
      isLevelZeroSet = false;
      db.setOptions(handle(Table.RECORDS), wanted.options());
      isLevelZeroSet = true;
    }
  }

  /** The files of records in level 0. */
  long flushedFiles() throws RocksDBException {
    return Long.parseLong(db.getProperty("rocksdb.num-files-at-level0"));
  }

  /**
   * Counts only the writes from before the sync, because a write of another thread during the sync may not be covered.
   */
  private void onSynced(long before) {
    onDisk.accumulateAndGet(before, Math::max);
  }

  /** One of RocksDB's own figures, summed over all tables; 0 if RocksDB does not return it. */
  public long figure(String property) {
    try {
      return db.getAggregatedLongProperty("rocksdb." + property);
    } catch (RocksDBException unknown) {
      return 0;
    }
  }

  /** The rate that RocksDB allows while compactions are behind; 0 if it does not slow writes. */
  public long slowedBytesPerSecond() {
    return sharedFigure("actual-delayed-write-rate");
  }

  /** The estimated number of keys in the table; 0 if RocksDB does not return it. */
  public long estimatedKeys(Table table) {
    return figure(table, "estimate-num-keys");
  }

  private long figure(Table table, String property) {
    try {
      return db.getLongProperty(handle(table), "rocksdb." + property);
    } catch (RocksDBException unknown) {
      return 0;
    }
  }

  /** One of RocksDB's own figures that is the same for all tables. */
  public long sharedFigure(String property) {
    try {
      return db.getLongProperty("rocksdb." + property);
    } catch (RocksDBException unknown) {
      return 0;
    }
  }

  @Override
  public void close() {
    db.cancelAllBackgroundWork(true);
    all().forEach(ColumnFamilyHandle::close);
    db.close();
    reads.close();
    scans.close();
    writes.close();
    syncedWrites.close();
    patientWrites.close();
    tuning.close();
  }

  private List<ColumnFamilyHandle> all() {
    return Arrays.stream(Table.values()).filter(this::has).map(this::handle).toList();
  }

  private ColumnFamilyHandle handle(Table table) {
    return handles.get(table.ordinal());
  }
}
