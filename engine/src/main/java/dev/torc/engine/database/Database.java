package dev.torc.engine.database;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.HintQuota;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.Strays;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.Forgotten;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.files.DiskSpace;
import dev.torc.engine.migration.FormerStates;
import dev.torc.engine.slot.Attendance;
import dev.torc.engine.slot.Incarnation;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.slot.SlotKnowledge;
import dev.torc.engine.slot.UnsettledKeys;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.TablesWrite;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database of a node, and how it handles disk failures. After a failed write RocksDB refuses all writes until it is
 * opened again, even if the fault is gone. So the node does the following:
 * <ul>
 * <li>A failed write is not repeated, because a second fsync may wrongly succeed.
 * <li>Reads continue, and writes are refused.
 * <li>Once a second the node checks whether there is space and a probe file can be written. If so, it opens the
 * database again as after an unclean stop, with new actors.
 * <li>If a failed read was the cause, this waits for a second read of the same place ({@link ErrorRecheck}).
 * </ul>
 *
 * <p>
 * While the disk is nearly full, writes are refused before RocksDB fails.
 *
 * <p>
 * Shards hold the gate as readers while they use the tables, and opening the database holds it as the writer. If the
 * number of the opening has changed, a shard drops what it has cached.
 */
public final class Database implements AutoCloseable, FormerStates.Host {
  private static final Logger LOG = LoggerFactory.getLogger(Database.class);
  /** Superseded values are reclaimed below this multiple of the free space at which values are refused. */
  private static final int RECLAIMED_BEFORE = 2;
  /** The log holds so many memtables at most. */
  private static final int LOGGED_MEMTABLES = 4;
  /** A new log and the file of a flush each take the space of a memtable in advance. */
  private static final int PREALLOCATED_MEMTABLES = 2;

  private final EngineConfig config;
  private final DataDirectory directory;
  private final DiskSpace space;
  private final WriteRefusal refusal;
  private final Healing healing;
  private final SyncTimes syncs;
  private final WritePace pace;
  private final Gate gate = new Gate();
  private final Reclaiming reclaiming = new Reclaiming(this);
  private final UnsettledKeys formerStates = new FormerStates(this,
      cause -> damage().note("the states of acceptors", cause));
  private boolean isFailedByReading;
  private volatile boolean isShortOfSpace;
  private volatile boolean logsChanges;
  private volatile int opening;
  private volatile int format;
  private volatile Ring ring = Ring.empty();
  private volatile NodeId self = new NodeId(0);
  private volatile ProofState proof = ProofState.NONE;
  private volatile long usedBytes;
  private volatile HintQuota hintQuota = HintQuota.UNLIMITED;
  private volatile long keptBytes;
  private volatile long keepsUntilMillis = Long.MIN_VALUE;
  private volatile long holdsUntilMillis = Long.MIN_VALUE;

  private Database(EngineConfig config, EngineHost host) {
    this.config = config;
    this.directory = new DataDirectory(config, host);
    this.space = new DiskSpace(config.directory());
    this.refusal = new WriteRefusal(config.lowSpaceBytes());
    this.syncs = new SyncTimes(host.nanos());
    this.pace = new WritePace(host.nanos());
    this.healing = new Healing(config, space, host.time());
  }

  public static Database open(EngineConfig config, EngineHost host) {
    var database = new Database(config, host);
    try {
      database.open(Forgotten.NOTHING);
      database.usedBytes = database.space.usedBytes();
      return database;
    } catch (IOException | RocksDBException cause) {
      database.directory.close();
      throw new EngineException(
          "the database in " + config.directory() + " cannot be opened: " + EngineException.line(cause)
              + ". If the disk works, start the node with --recover to set it aside and fetch its records from the"
              + " other replicas",
          cause);
    }
  }

  public EngineConfig config() {
    return config;
  }

  public SlotKnowledge slots() {
    return directory.slots();
  }

  /** The store compares the epoch of each step with this ring from now on. */
  public void onRing(Ring newRing, NodeId itself) {
    self = itself;
    ring = newRing;
    book().onRing(newRing);
  }

  /** @param ofCluster the lowest format of all members */
  public void onFormat(int ofCluster) {
    format = ofCluster;
  }

  /** The lowest format of all members; 0 until it is known. */
  public int format() {
    return format;
  }

  /** Whether each commit gets a row with its changes. */
  public boolean logsChanges() {
    return logsChanges;
  }

  public void logChanges(boolean isOn) {
    logsChanges = isOn;
  }

  /** Whether the disk is nearly full, so that superseded values are reclaimed. Updated once a second. */
  public boolean isShortOfSpace() {
    return isShortOfSpace;
  }

  /** Whether the cluster's format is known, so that the database may get what formats 1 and 2 cannot read. */
  public boolean mayUpgrade() {
    return format != 0 && refusalOfAll() == null;
  }

  /** Of how many slots this node holds records without owning them. A salvage may still bring such records. */
  public int strays() {
    int unread = ring.epoch() > Topology.FIRST_EPOCH && book().awaiting() > 0 ? 1 : 0;
    return unread + Strays.count(ring, self, slots().forest());
  }

  public void onProof(ProofState latest) {
    proof = latest;
  }

  public void limitHints(long maxBytes) {
    hintQuota = new HintQuota(maxBytes);
  }

  public HintQuota hintQuota() {
    return hintQuota;
  }

  /** As {@link HintQuota#onlyNotes}, and false if this node is no replica of the key. */
  public boolean onlyNotes(HintStep.Keep keep, Tables tables) {
    return hintQuota.onlyNotes(keep, tables.hints().owners()) && !ring.isEmpty()
        && ring.preferenceList(keep.key().slot(), slots().forest().counts().of(keep.key())).isOwner(self);
  }

  public Ring ring() {
    return ring;
  }

  public NodeId self() {
    return self;
  }

  public SlotBook book() {
    return directory.book();
  }

  public UnsettledKeys formerStates() {
    return formerStates;
  }

  /**
   * The number of the current opening, which grows each time. A shard must not use data that it cached in an earlier
   * one.
   */
  @Override
  public int opening() {
    return opening;
  }

  public Damage damage() {
    return healing.damage();
  }

  public Moment now() {
    return healing.now();
  }

  public Attendance attendance() {
    return directory.attendance();
  }

  /** The databases that were set aside; null if none is read any more. */
  public Salvage salvage() {
    return directory.salvage();
  }

  public Incarnation incarnation() {
    return directory.incarnation();
  }

  public DiskState state() {
    return refusal.state();
  }

  /** Why values are refused, in one line; null if they are accepted. */
  public String refusal() {
    return refusal.line();
  }

  /** For this time the store removes nothing ({@link dev.torc.cluster.data.storage.StepContext#keepsAll}). */
  public void keepAll(long millis) {
    keepsUntilMillis = now().steadyMillis() + millis;
  }

  /** For this time the ledger votes for no batch. */
  public void holdVotes(long millis) {
    holdsUntilMillis = now().steadyMillis() + millis;
  }

  public boolean holdsVotes() {
    return now().steadyMillis() < holdsUntilMillis;
  }

  @Override
  public boolean keepsAll() {
    return now().steadyMillis() < keepsUntilMillis;
  }

  /** With less free space, deletions are refused too. */
  public long reserveBytes() {
    return refusal.reserveBytes();
  }

  /** Whether records of this size fit above the reserve. */
  public boolean hasRoom(long bytes) {
    try {
      return space.usableBytes() >= freeBytesFor(bytes);
    } catch (IOException unknown) {
      return true;
    }
  }

  /** Values are refused if they would leave no room for records of this size. */
  public void keepRoom(long bytes) {
    keptBytes = bytes;
  }

  /** The latest records are also in the log. */
  private long freeBytesFor(long recordBytes) {
    return reserveBytes() + recordBytes + Math.min(recordBytes, LOGGED_MEMTABLES * config.memtableBytes())
        + (recordBytes == 0 ? 0 : PREALLOCATED_MEMTABLES * config.memtableBytes());
  }

  /** Why deletions are refused too; null if they are accepted. */
  public String refusalOfAll() {
    return refusal.lineForAll();
  }

  public Reclaiming reclaiming() {
    return reclaiming;
  }

  /** Keeps the tables open until {@link #leave}, which must always follow. Null if they are closed. */
  public Tables enter() {
    gate.enter();
    return directory.tables();
  }

  /** As {@link #enter}, but returns null instead of waiting. After null, {@link #leave} must not follow. */
  public Tables tryEnter() {
    if (!gate.tryEnter()) {
      return null;
    }
    var tables = directory.tables();
    if (tables == null) {
      gate.leave();
    }
    return tables;
  }

  public void leave() {
    gate.leave();
  }

  /**
   * Called within the gate. The caller checks whether values are refused.
   *
   * @param synced whether the batch and all earlier writes are on disk when this returns, whatever the configuration
   *   says
   */
  @Override
  public void write(Tables into, WriteBatch batch, boolean synced) throws RocksDBException {
    writeAs(synced || config.writeSync() == WriteSync.ALWAYS, into, batch);
  }

  /** The same without a sync, whatever the configuration says. No answer may depend on it before {@link #sync}. */
  public void writeUnsynced(Tables into, WriteBatch batch) throws RocksDBException {
    writeAs(false, into, batch);
  }

  private void writeAs(boolean synced, Tables into, WriteBatch batch) throws RocksDBException {
    if (refusalOfAll() != null) {
      throw new RocksDBException(refusalOfAll());
    }
    long waitNanos = pace.reserve(batch.getDataSize(), into::slowedBytesPerSecond);
    if (waitNanos > WritePace.MAX_WAIT_NANOS) {
      throw new WriteStall();
    }
    LockSupport.parkNanos(waitNanos);
    try {
      if (synced) {
        timed(into, tables -> tables.write(batch, true));
      } else {
        into.writeUnsynced(batch);
      }
      if (refusal.onWritten(batch.getDataSize())) {
        look(into);
      }
    } catch (RocksDBException cause) {
      if (WriteStall.isOne(cause)) {
        pace.onRefused(into.slowedBytesPerSecond());
        throw new WriteStall(cause);
      }
      fail(cause);
      throw cause;
    }
  }

  /** Syncs all writes so far, whatever the configuration says. False if the disk fails. */
  public boolean sync() {
    write(this::sync);
    return state() != DiskState.FAILED;
  }

  private void sync(Tables tables) throws RocksDBException {
    if (!tables.isSynced()) {
      timed(tables, Tables::sync);
    }
  }

  private void timed(Tables tables, TablesWrite syncing) throws RocksDBException {
    long begunNanos = syncs.onBegun();
    try {
      syncing.on(tables);
    } finally {
      syncs.onEnded(begunNanos);
    }
  }

  public SyncTimes syncs() {
    return syncs;
  }

  /** Called once a second. Syncs the latest writes, checks the disk, and opens the database again after a failure. */
  public void onSecond() {
    if (healing.isDue(book().awaiting() > 0)) {
      heal();
    }
    if (state() == DiskState.FAILED) {
      if (!isFailedByReading || !damage().isOpen()) {
        recover();
      }
      return;
    }
    // The salvaged records may exist nowhere else, and the old database is not read again after this.
    if (directory.isSalvageOver() && sync()) {
      endSalvage();
    }
    if (isShortOfSpace) {
      deleteOutdated();
    }
    if (attendance().isBack()) {
      comeBack();
    }
    if (config.writeSync() != WriteSync.NO) {
      write(this::sync);
    }
    write(attendance()::note);
    write(directory::noteWritten);
    usedBytes = space.usedBytes();
    var open = enter();
    try {
      isShortOfSpace = look(open);
      reclaiming.onSecond(isShortOfSpace);
      if (open != null) {
        open.paceCompactions(space.usableBytesOrNone());
        open.cleanBlobs(space.usableBytesOrNone());
      }
    } catch (RocksDBException notNow) {
      LOG.debug("the options of compactions cannot be changed now", notNow);
    } finally {
      leave();
    }
  }

  /**
   * Checks how full the disk is.
   *
   * @param open null if the tables are closed
   * @return whether superseded values must be reclaimed
   */
  private boolean look(Tables open) {
    try {
      long usable = space.usableBytes();
      long needed = config.lowSpaceBytes();
      if (open != null) {
        open.room().onFree(usable);
        needed += open.room().neededBytes();
      }
      refusal.look(usable, Math.max(needed, freeBytesFor(keptBytes)));
      return usable < RECLAIMED_BEFORE * needed;
    } catch (IOException unknown) {
      LOG.debug("the free space of the disk cannot be read", unknown);
      return false;
    }
  }

  public DiskSpace space() {
    return space;
  }

  /** Updated once a second. */
  public long usedBytes() {
    return usedBytes;
  }

  /**
   * @param clocks the last reading of each shard's clock; null to omit the mark of a clean stop, as if the process was
   *   killed
   */
  public void close(long[] clocks) {
    reclaiming.close();
    alone(() -> {
      end(clocks);
      directory.close();
      refusal.begin(DiskState.CLOSED, "the store is closed");
    }, this::fail);
  }

  private void end(long[] clocks) {
    if (directory.tables() != null && directory.tables().sharedFigure("is-write-stopped") != 0) {
      LOG.warn("RocksDB has stopped writes, the disk is too slow; the next start treats this as an unclean stop");
      return;
    }
    try {
      if (clocks != null && directory.tables() != null && state() != DiskState.FAILED) {
        directory.tables().journal().empty();
        Incarnation.end(directory.tables(), slots(), clocks);
        flush();
      }
    } catch (RocksDBException cause) {
      fail(cause);
    }
  }

  /** A damaged block of a table file loses its own records, but one of the log makes all records uncertain. */
  private void flush() {
    try {
      if (state() == DiskState.OK) {
        directory.tables().flush();
      }
    } catch (RocksDBException cause) {
      LOG.warn("the last writes stay in the write-ahead log: {}", EngineException.line(cause));
    }
  }

  @Override
  public void close() {
    close(null);
  }

  /**
   * Called after a failed write. This opening accepts no further write, and its actors are not used again. A stall is
   * no failure, because it has written nothing.
   */
  public void fail(Exception cause) {
    if (state() == DiskState.FAILED || WriteStall.isOne(cause)) {
      return;
    }
    isFailedByReading = damage().note("a file", cause);
    refusal.begin(DiskState.FAILED, "the disk is failing: " + EngineException.line(cause));
    LOG.error("{}; writes are refused, reads continue", refusal());
    try {
      directory.boot().remove();
    } catch (IOException stillThere) {
      LOG.error("{} cannot be removed; remove it before the next start", directory.boot(), stillThere);
    }
  }

  /**
   * Writes a few bytes that cannot wait, even while the disk is nearly full. After a failure it does nothing, because
   * the next opening treats the latest writes as lost anyway.
   */
  public void write(TablesWrite writing) {
    var open = enter();
    try {
      if (open != null && state() != DiskState.FAILED) {
        writing.on(open);
      }
    } catch (RocksDBException cause) {
      fail(cause);
    } finally {
      leave();
    }
  }

  private void recover() {
    alone(() -> {
      if (space.usableBytes() < config.lowSpaceBytes()) {
        return;
      }
      space.probe();
      directory.closeTables();
      open(Forgotten.WRITES);
      refusal.end();
      LOG.info("the disk works again; writes are accepted, under new actors");
    }, notYet -> LOG.debug("the disk does not work yet, damaged: {}", damage().note("a file", notYet), notYet));
  }

  /** Sets a damaged database aside and opens an empty one, which is filled from it and from the other replicas. */
  private void heal() {
    alone(() -> {
      space.probe();
      var aside = directory.replace(state() != DiskState.FAILED || isFailedByReading, damage());
      opening++;
      refusal.end();
      healing.onDone(aside);
    }, this::fail);
  }

  /**
   * After an isolation the process has missed as many writes as after a stop. The time of its last contact is on disk,
   * so the next opening detects the absence.
   */
  private void comeBack() {
    LOG.warn("this node was isolated for longer than the others keep hints for it. It catches up with"
        + " them. Until then its answers do not count in read quorums");
    alone(() -> {
      directory.closeTables();
      open(Forgotten.NOTHING);
    }, this::fail);
  }

  /** The files that such a database has shared hold records of superseded slots. So all slots are compacted. */
  private void deleteOutdated() {
    try {
      var spare = OutdatedDatabase.spare(config.directory());
      if (spare.isEmpty() || book().isInDoubt() || !proof.covers(book(), ring, self) || !sync()) {
        return;
      }
      alone(directory::stopSalvage, cause -> LOG.warn("the end of the salvage cannot be written", cause));
      if (SetAside.unread(config.directory()).isEmpty()) {
        OutdatedDatabase.delete(spare.getFirst());
        IntStream.range(0, Slot.COUNT).forEach(slot -> reclaiming.onSuperseded(slot, usedBytes / Slot.COUNT));
      }
    } catch (IOException stays) {
      LOG.warn("an outdated database cannot be deleted: {}", stays.toString());
    }
  }

  private void endSalvage() {
    alone(directory::endSalvage,
        cause -> LOG.warn("the end of the salvage cannot be written; the next start repeats it", cause));
  }

  /** Makes the change while no other thread uses the tables. */
  private void alone(Gate.Change change, Consumer<Exception> onFailed) {
    reclaiming.interrupt();
    gate.alone(change, onFailed);
  }

  private void open(Forgotten known) throws IOException, RocksDBException {
    directory.open(known);
    opening++;
  }
}
