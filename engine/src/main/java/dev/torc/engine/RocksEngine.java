package dev.torc.engine;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.copies.DirectoryLabel;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.network.message.DatabaseSizes;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.HeldData;
import dev.torc.engine.database.MetadataCopies;
import dev.torc.engine.database.OutdatedDatabase;
import dev.torc.engine.database.SetAside;
import dev.torc.engine.database.SyncTimes;
import dev.torc.engine.database.WriteStall;
import dev.torc.engine.files.DatabaseIds;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.LeftFiles;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SpoolFile;
import dev.torc.engine.scan.OldestTombstone;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.slot.Expiries;
import dev.torc.engine.slot.SlotCounts;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's storage: one RocksDB in the data directory, the threads of its shards, and an upkeep thread. Once a second
 * the upkeep thread syncs writes, checks the disk, and opens the database again after a failure.
 */
public final class RocksEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);
  private static final long MAX_STALL_MILLIS = 600_000;

  private final DirectoryLock lock;
  private final Database database;
  private final StoreMeters meters;
  private final LateAnswers late;
  private final DiskReaders readers;
  private final ExpiredKeys expired = new ExpiredKeys();
  private final OldestTombstone tombstones = new OldestTombstone();
  private final List<StorageShard> shards;
  private final LedgerWorker ledger;
  private final BackupSteps backup;
  private final ChangeLog changes;
  private final DiskWorker disks;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final Thread upkeep;

  private RocksEngine(DirectoryLock lock, KnownDisks known, Database database, EngineHost host) {
    this.lock = lock;
    this.database = database;
    this.late = new LateAnswers(database);
    this.meters = new StoreMeters(host.nanos());
    this.readers = new DiskReaders(meters.reads::areSlow, database.config().maxQueuedSteps());
    var config = database.config();
    var locks = new KeyLocks(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    var opened = new ArrayList<StorageShard>();
    for (int number = 0; number < config.shards(); number++) {
      var store = new RocksReplicaStore(database, number, host.actorIds(), meters);
      opened.add(new StorageShard(number, store, locks, late, readers, expired, host, config));
    }
    this.shards = List.copyOf(opened);
    this.disks = new DiskWorker(database, host, known);
    this.ledger = new LedgerWorker(database, shards, locks, late, host, disks::known);
    this.backup = new BackupSteps(database, ledger);
    this.changes = new ChangeLog(database, ledger, host.actorIds());
    this.upkeep = new Thread(() -> keepUp(host), "torc-disk");
  }

  /**
   * Locks the data directory, opens the database and starts the threads.
   *
   * @throws DirectoryInUseException if another process uses the directory
   * @throws EngineException if the database cannot be opened
   */
  public static RocksEngine open(EngineConfig config, EngineHost host) {
    var lock = DirectoryLock.take(config.directory());
    try {
      LeftFiles.goOn(config.directory());
      DatabaseIds.requireOne(config.directory().resolve(Tables.DIRECTORY));
      var engine = new RocksEngine(lock, DisksFile.read(config.directory()), Database.open(config, host), host);
      engine.ledger.start();
      engine.shards.forEach(StorageShard::start);
      engine.upkeep.start();
      return engine;
    } catch (RuntimeException failed) {
      lock.close();
      throw failed;
    }
  }

  /**
   * Sets the database of a data directory aside: it gets another name, and nothing is deleted. The next {@link #open}
   * creates an empty database and fills it with the records that can be read from the old one. The replica fetches all
   * its records from the others too.
   *
   * @param suffix of the new name, such as the time
   * @throws DirectoryInUseException if a process uses the directory
   * @throws EngineException if it cannot be renamed
   */
  public static Path setAside(Path directory, String suffix) {
    return locked(directory, "the database", () -> SetAside.byOperator(suffix, directory));
  }

  /**
   * What a directory that has an identity says about itself. It need not be closed.
   *
   * @throws EngineException if its files cannot be read
   */
  public static DirectoryLabel label(Path directory) {
    var identity = NodeIdentity.inDirectory(directory);
    return new DirectoryLabel(identity.id(), identity.generation(), DisksFile.read(directory));
  }

  /**
   * Acts on a verdict before the engine opens. The database of an older copy or of a former disk is set aside. The node
   * continues on a new disk, in a later generation than the members know. Other verdicts change nothing.
   *
   * @param suffix of the new name, such as the time
   * @throws DirectoryInUseException if a process uses the directory
   * @throws EngineException if it cannot be renamed
   */
  public static void follow(DiskVerdict verdict, Path directory, long wallMillis, String suffix) {
    if (verdict.isOutdated()) {
      locked(directory, "the outdated database",
          () -> OutdatedDatabase.setAside(verdict, directory, wallMillis, suffix));
    }
  }

  /**
   * Sets the database of a node aside that never was a member, because a former member takes over its directory. That
   * database is never read again.
   *
   * @param suffix of the new name, such as the time
   * @throws DirectoryInUseException if a process uses the directory
   * @throws EngineException if it cannot be renamed
   */
  public static void setStrangerAside(Path directory, String suffix) {
    locked(directory, "the database", () -> {
      var aside = SetAside.named("stranger-" + suffix, SetAside.UNCERTAIN, directory);
      aside.takeForGood(directory);
      return aside.in(directory);
    });
  }

  /**
   * Sets all files of a node aside that has left its cluster.
   *
   * @param suffix of the new name, such as the time
   * @throws DirectoryInUseException if a process uses the directory
   * @throws EngineException if they cannot be renamed
   */
  public static Path setLeftFilesAside(Path directory, String suffix) {
    return locked(directory, "the files", () -> LeftFiles.setAside(directory, suffix));
  }

  /** Renames files, and returns their new place. */
  private interface Renaming {
    Path run() throws IOException;
  }

  /** @param what is set aside, for the error */
  private static Path locked(Path directory, String what, Renaming renaming) {
    var lock = DirectoryLock.take(directory);
    try {
      return renaming.run();
    } catch (IOException cause) {
      throw new EngineException(what + " in " + directory + " cannot be set aside: " + cause, cause);
    } finally {
      lock.close();
    }
  }

  /** Whether the database of a directory that is not open holds a write of a client. In doubt it does. */
  public static boolean holdsWrites(Path directory) {
    try {
      return HeldData.isIn(directory);
    } catch (IOException cause) {
      throw new EngineException("data directory " + directory + " cannot be read: " + cause, cause);
    }
  }

  /** The value that {@link #save} stored under the name. The directory need not be open. */
  public static Optional<byte[]> kept(Path directory, String name) {
    try {
      return MetadataCopies.read(directory, name);
    } catch (IOException cause) {
      throw new EngineException("the metadata " + name + " cannot be read: " + cause, cause);
    }
  }

  /** The time of its host. */
  public Moment now() {
    return database.now();
  }

  public DiskWorker disks() {
    return disks;
  }

  /** Shard {@code s mod shards} serves slot {@code s}. */
  public List<StorageShard> shards() {
    return shards;
  }

  public LedgerWorker ledger() {
    return ledger;
  }

  public StorageShard shardOf(int slot) {
    return shards.get(slot & shards.size() - 1);
  }

  /**
   * The stores compare the epoch of each step with this ring from now on. Must be called before any coordinator follows
   * the ring.
   */
  public void onRing(Ring ring, NodeId self) {
    database.onRing(ring, self);
    disks.onRing(ring, self);
  }

  /**
   * Called with the lowest format of all members. The database writes newer forms, such as the summaries of
   * collections, only after the first call.
   */
  public void onFormat(int format) {
    database.onFormat(format);
    changes.onFormat(format);
  }

  /** A reading above all HLC readings in earlier writes. All clocks of this node begin above it. */
  public long clockFloor() {
    return database.incarnation().clockFloor();
  }

  /** For each slot, whether this replica has all its data. */
  public SlotStates slots() {
    return database.book();
  }

  /** Whether nothing is left of the strong operations of formats 1 and 2. False until the store has looked. */
  public boolean isMigrated() {
    return database.formerStates().isEmpty();
  }

  /**
   * Sets whether the database may be an older copy, which lasts until another member confirms that it is the latest.
   * Meanwhile new writes are stamped by temporary actors, because the actors on disk may have stamped writes that this
   * copy lacks. The replica also makes no promises and takes no part in the removal of deletions.
   */
  public void doubt(boolean isInDoubt) {
    database.book().doubt(isInDoubt);
  }

  public boolean isInDoubt() { return database.book().isInDoubt(); }

  /**
   * Called by any thread about once a second while this node reaches most of the others, or while there are no others.
   * Without these calls the node counts as absent.
   */
  public void onContact() {
    database.attendance().onContact();
  }

  /** The present troubles of the disk. This never waits for it. */
  public Fitness fitness() {
    boolean fails = database.refusalOfAll() != null || syncs().hangs();
    return Fitness.FIT.with(Fitness.Trouble.DISK_FAILING, fails)
        .with(Fitness.Trouble.DISK_FULL, database.state() == DiskState.LOW_SPACE)
        .with(Fitness.Trouble.DISK_SLOW, !fails && syncs().isSlow());
  }

  public SyncTimes syncs() {
    return database.syncs();
  }

  /** Why writes are refused, in one line; empty if they are accepted. */
  public Optional<String> refusal() {
    return Optional.ofNullable(database.refusal());
  }

  /**
   * The number of keys with a value, including expired ones that are not swept yet. Empty while the keys are counted
   * after an unclean stop.
   */
  public OptionalLong liveKeys() {
    return liveKeys(SlotRange.ALL);
  }

  /** As {@link #liveKeys()}, in these slots only. */
  public OptionalLong liveKeys(List<SlotRange> slots) {
    return number(database.slots().keysOfClients(slots));
  }

  /** As {@link #liveKeys()}, in one database and in these slots only. */
  public OptionalLong liveKeys(int ofDatabase, List<SlotRange> slots) {
    return number(database.slots().keys(ofDatabase, slots));
  }

  /** The databases with keys in the held slots, and their {@link #liveKeys()} in the counted ones. */
  public DatabaseSizes databaseSizes(List<SlotRange> held, List<SlotRange> counted) {
    var keys = new TreeMap<Integer, Long>();
    database.slots().usedDatabases(held).forEach(it -> keys.put(it, liveKeys(it, counted).orElse(0)));
    return new DatabaseSizes(keys);
  }

  private static OptionalLong number(long keys) {
    return keys == SlotCounts.UNCOUNTED ? OptionalLong.empty() : OptionalLong.of(keys);
  }

  /** How many of the {@link #liveKeys(int, List)} expire, and when. */
  public Expiries expiries(int ofDatabase, List<SlotRange> slots) {
    return database.slots().expiries(ofDatabase, slots);
  }

  /** The hash trees of all shards. */
  public Trees trees() {
    return database.slots().forest();
  }

  /** Called when keys get another N. The trees are then built again. */
  public void onReplicaCounts(ReplicaCounts counts) {
    database.slots().forest().partitionBy(counts);
  }

  public ExpiredKeys expired() {
    return expired;
  }

  /** Syncs all writes so far, on the calling thread. False if the disk fails. */
  public boolean sync() {
    return database.sync();
  }

  public EngineFigures figures() {
    return EngineFigures.of(database, meters, shards.stream().mapToInt(StorageShard::queuedSteps).sum());
  }

  /** Above this size, a replica only notes the writes that another one misses. */
  public void limitHints(long maxBytes) {
    database.limitHints(maxBytes);
  }

  /** An outdated database is deleted only while other replicas have its slots. */
  public void onProof(ProofState proof) {
    database.onProof(proof);
  }

  /** The wall time of the oldest expiry or visit that waits for a sweep; {@link Long#MAX_VALUE} if none is known. */
  public long firstSweptMillis() {
    return shards.stream().mapToLong(StorageShard::firstSweptMillis).min().orElseThrow();
  }

  public OldestTombstone tombstones() {
    return tombstones;
  }

  public Spool.Space spoolSpace() {
    return SpoolFile.in(database.config().directory(), database.reserveBytes());
  }

  /** For a copy of the database while it is in use. */
  public BackupSteps backup() {
    return backup;
  }

  public ChangeLog changes() {
    return changes;
  }

  /** The value that {@link #save} stored under the name. Blocks while it reads the disk. */
  public Optional<byte[]> load(String name) {
    return new NodeMetadata(database).load(name);
  }

  /**
   * Stores metadata of the node. It is on disk when this returns.
   *
   * @throws EngineException if it cannot be written
   */
  public void save(String name, byte[] value) {
    new NodeMetadata(database).save(name, value);
  }

  /** Performs all waiting batches, then marks a clean stop. */
  @Override
  public void close() {
    try {
      stopUpkeep();
      upkeep.join();
      disks.close();
      ledger.stop();
      readers.close();
      for (var shard : shards) {
        shard.stop();
      }
      late.close();
      boolean broken = shards.stream().anyMatch(StorageShard::isBroken);
      database.close(broken ? null : shards.stream().mapToLong(StorageShard::clock).toArray());
    } catch (InterruptedException hurried) {
      LOG.warn("interrupted while closing; the next start treats this as an unclean stop");
      Thread.currentThread().interrupt();
    } finally {
      lock.close();
    }
  }

  /**
   * Repeats these calls of {@link #save} while RocksDB stalls writes. For a node that does not serve yet.
   *
   * @throws EngineException also if the stall does not end, as on a full disk
   */
  public static void outlastStall(Runnable saves) {
    outlastStall(saves, MAX_STALL_MILLIS);
  }

  static void outlastStall(Runnable saves, long maxMillis) {
    for (long waitedMillis = 0;; waitedMillis += HeldWrites.RETRY_MILLIS) {
      try {
        saves.run();
        return;
      } catch (EngineException refused) {
        if (!WriteStall.isOne(refused.getCause())) {
          throw refused;
        }
        if (waitedMillis >= maxMillis) {
          throw new EngineException("RocksDB has stalled writes for " + maxMillis / 1_000
              + " s; check the free space and the speed of the disk", refused);
        }
        if (waitedMillis == 0) {
          LOG.info("RocksDB stalls writes; waiting up to {} s for its compactions", maxMillis / 1_000);
        }
        LockSupport.parkNanos(HeldWrites.RETRY_MILLIS * 1_000_000);
      }
    }
  }

  void stopUpkeep() {
    stopping.countDown();
  }

  /** The work of the upkeep thread. */
  synchronized void onSecond() {
    database.onSecond();
    changes.onSecond();
    tombstones.onSecond(database);
    shards.forEach(StorageShard::readAgain);
  }

  private void keepUp(EngineHost host) {
    try {
      while (!stopping.await(1, TimeUnit.SECONDS)) {
        onSecond();
      }
    } catch (RuntimeException | Error | InterruptedException broken) {
      LOG.error("the upkeep thread of the disk failed, and the node stops", broken);
      host.onBroken().accept(broken);
    }
  }
}
