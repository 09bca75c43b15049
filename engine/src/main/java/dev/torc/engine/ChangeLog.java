package dev.torc.engine;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.slot.Incarnation;
import dev.torc.engine.table.ChangeRows;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes that a node has stored and not uploaded yet, and the state of their stream. One thread repeats
 * {@link #close}, then {@link #read} and {@link #onUploaded} until the last page. {@code cluster/design/changes.md} has
 * the protocol.
 *
 * <p>
 * While the database has a {@link Stream}, its commits are logged from each opening on, and no row is lost. Whatever
 * breaks this rule deletes or replaces the stream in the same write.
 */
public final class ChangeLog {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);
  /** Dropping a smaller backlog would not help a disk that is nearly full. */
  private static final long MIN_DROPPED_BYTES = 16 << 20;
  /** A request outlasts a refusal for this time. */
  private static final long MAX_REFUSED_MILLIS = 1_000;
  private static final long NOT_BEGUN = -1;

  /**
   * @param target where it is uploaded
   * @param beginMillis it has the batches after this time; 0 if the node has never voted before
   * @param reason why it has begun, for the operator
   * @param position what the uploader has noted of its last segment; empty before the first
   */
  public record Stream(String target, long id, long beginMillis, String reason, Bytes position) {
    private static Stream decode(byte[] bytes) {
      var in = new ByteReader(bytes);
      return new Stream(in.text(), in.i64(), in.i64(), in.text(), in.bytes());
    }

    private byte[] encoded() {
      return new ByteWriter(0).text(target).i64(id).i64(beginMillis).text(reason).bytes(position).toArray();
    }
  }

  /**
   * The rows up to the end have each committed batch up to the closed time for which this node has voted yes.
   *
   * @param storedMillis none of these rows was stored later
   * @param isWhole whether no open batch has kept the closed time earlier than it was asked for
   */
  public record Cut(Stream stream, long closedMillis, long storedMillis, boolean isWhole, ChangeRows.Offsets end) {}

  private interface Step<T> {
    T on(Tables open) throws RocksDBException;
  }

  private final Database database;
  private final LedgerWorker ledger;
  private final RandomGenerator ids;
  /** Empty while the log is not wanted. */
  private volatile String target = "";
  private volatile long maxBacklogBytes = Long.MAX_VALUE;
  /** The opening of the database in which each vote of this node has been logged; -1 if there is none. */
  private volatile int firstOpening = -1;
  private volatile long backlogBytes;

  /** Must precede the start of the ledger, which may merge the batches of the last process. */
  ChangeLog(Database database, LedgerWorker ledger, RandomGenerator ids) {
    this.database = database;
    this.ledger = ledger;
    this.ids = ids;
    database.logChanges(within(open -> open.meta(MetaKey.CHANGES_STREAM.bytes()) != null));
  }

  /**
   * Changes are logged as soon as the cluster has format 7. This or {@link #disable} precedes the first request.
   *
   * @param isFirstRun whether the node has never run. Its records are then those of a restore
   */
  public synchronized void enable(String uploadTarget, long maxBytes, boolean isFirstRun) {
    boolean isUnused = within(open -> !open.has(Table.LEDGER) && (isFirstRun || open.hasNoRecord()));
    boolean hasLostNothing = database.incarnation().era() == Incarnation.FIRST_ERA
        && IntStream.range(0, Slot.COUNT).noneMatch(slot -> database.book().wholeness(slot).hasForgotten());
    firstOpening = isUnused && hasLostNothing ? database.opening() : -1;
    maxBacklogBytes = maxBytes;
    target = uploadTarget;
  }

  /** Ends the stream and drops its rows. It writes nothing if there are none. */
  public synchronized void disable() {
    if (database.logsChanges() || within(open -> open.changes().bytes() > 0)) {
      RocksEngine.outlastStall(() -> write(open -> {
        try (var batch = new WriteBatch()) {
          open.delete(batch, Table.META, MetaKey.CHANGES_STREAM.bytes());
          open.changes().removeAll(batch);
        }
        return open;
      }));
      database.logChanges(false);
    }
  }

  /** It never waits, because event loops call it. */
  void onFormat(int format) {
    if (format <= Format.SIXTH) {
      firstOpening = -1;
    } else if (!target.isEmpty() && !database.logsChanges()) {
      database.logChanges(true);
      var open = database.tryEnter();
      if (open == null || open.has(Table.LEDGER)) {
        firstOpening = -1;
      }
      if (open != null) {
        database.leave();
      }
    }
  }

  public boolean isOn() { return !target.isEmpty() && database.logsChanges(); }

  /** Of the rows that wait for their upload. Updated once a second. */
  public long backlogBytes() {
    return backlogBytes;
  }

  /**
   * Closes a time, and syncs it with all rows.
   *
   * @param isLast whether the node takes no more votes. Then it closes the present, not {@code clock.max-skew} before
   * @throws EngineException if no time can be closed now
   */
  public synchronized Cut close(boolean isLast) {
    var now = database.now();
    if (!now.isConfirmed() || database.book().isInDoubt()) {
      throw new EngineException("the other nodes have not confirmed this node's "
          + (now.isConfirmed() ? "data directory" : "clock") + " yet");
    }
    int opening = database.opening();
    long askedMillis = now.wallMillis() - (isLast ? 0 : database.config().maxClockSkewMillis());
    var closed = ledger.closeTime(askedMillis);
    return write(open -> {
      if (closed.isEmpty() || opening != database.opening()) {
        throw new EngineException("the ledger cannot be read");
      }
      var stream = begun(open);
      var end = open.changes().end();
      try (var batch = new WriteBatch()) {
        open.put(batch, Table.META, MetaKey.CHANGES_STREAM.bytes(), stream.encoded());
        open.put(batch, Table.META, MetaKey.CHANGES_CLOSED.bytes(),
            Incarnation.number(Math.max(closed.getAsLong(), closedMillis(open))));
        open.writeUnsynced(batch);
      }
      open.sync();
      firstOpening = -1;
      return new Cut(stream, closed.getAsLong(), database.now().wallMillis(), closed.getAsLong() >= askedMillis, end);
    });
  }

  /** The stored stream, or a new one. Earlier votes may have times up to {@code clock.max-skew} ahead. */
  private Stream begun(Tables open) throws RocksDBException {
    var stored = stream(open);
    if (stored.filter(it -> it.target.equals(target) && it.beginMillis != NOT_BEGUN).isPresent()) {
      return stored.get();
    } else if (stored.isEmpty() && firstOpening == database.opening()) {
      return new Stream(target, ids.nextLong(), 0, "the node is new", Bytes.EMPTY);
    }
    var reason = stored.map(it -> it.beginMillis == NOT_BEGUN ? it.reason : "the target has changed")
        .orElse("the log was off, or the node may have lost writes");
    LOG.info("a new stream of changes begins, because {}", reason);
    return new Stream(target, ids.nextLong(), database.now().wallMillis() + database.config().maxClockSkewMillis(),
        reason, Bytes.EMPTY);
  }

  /** The next rows of a cut; empty if its stream has ended. */
  public synchronized Optional<ChangeRows.Page> read(Cut cut, long maxBytes) {
    return within(open -> {
      try {
        return isCurrent(cut, open) ? Optional.of(open.changes().read(cut.end, maxBytes)) : Optional.empty();
      } catch (RocksDBException unread) {
        database.damage().note("the changes", unread);
        return end(open, "its rows could not be read");
      }
    });
  }

  /** Deletes the rows of the page. Returns false if the stream has ended. */
  public synchronized boolean onUploaded(Cut cut, ChangeRows.Page page, Bytes position) {
    var stream = cut.stream;
    return write(open -> {
      if (!isCurrent(cut, open)) {
        return false;
      }
      try (var batch = new WriteBatch()) {
        open.put(batch, Table.META, MetaKey.CHANGES_STREAM.bytes(),
            new Stream(stream.target, stream.id, stream.beginMillis, stream.reason, position).encoded());
        open.changes().remove(page, batch);
      }
      return true;
    });
  }

  /** Drops all rows. The next cut begins a new stream. */
  public synchronized void end(String reason) {
    write(open -> end(open, reason));
  }

  private <T> Optional<T> end(Tables open, String reason) throws RocksDBException {
    LOG.warn("the stream of changes ends, and {} bytes are not uploaded, because {}", open.changes().bytes(), reason);
    firstOpening = -1;
    try (var batch = new WriteBatch()) {
      open.put(batch, Table.META, MetaKey.CHANGES_STREAM.bytes(),
          new Stream(target, 0, NOT_BEGUN, reason, Bytes.EMPTY).encoded());
      open.changes().removeAll(batch);
    }
    return Optional.empty();
  }

  /** The uploader may wait for its target for minutes. So the upkeep thread bounds the backlog. */
  void onSecond() {
    try {
      long bytes = database.logsChanges() ? within(open -> open.changes().bytes()) : 0;
      backlogBytes = bytes;
      if (bytes > maxBacklogBytes) {
        end("they have exceeded torc.backup.max-backlog");
      } else if (bytes > MIN_DROPPED_BYTES && database.isShortOfSpace()) {
        end("the disk was nearly full");
      }
      followClock();
    } catch (EngineException notNow) {
      LOG.debug("the log of changes cannot be checked now", notNow);
    }
  }

  /** The clock of a single node may have been ahead. The ledger would then refuse each batch until that time. */
  private void followClock() {
    var now = database.now();
    if (now.isConfirmed() && ledger.refusedMillis() > now.wallMillis() + MAX_REFUSED_MILLIS) {
      synchronized (this) {
        if (database.logsChanges()) {
          end("the clock was set back");
        }
        write(open -> {
          open.putMeta(MetaKey.CHANGES_CLOSED.bytes(), Incarnation.number(0));
          return open;
        });
        ledger.reopenTimes();
      }
    }
  }

  static long closedMillis(Tables open) throws RocksDBException {
    return open.metaNumber(MetaKey.CHANGES_CLOSED.bytes(), 0);
  }

  private static Optional<Stream> stream(Tables open) throws RocksDBException {
    return Optional.ofNullable(open.meta(MetaKey.CHANGES_STREAM.bytes())).map(Stream::decode);
  }

  private static boolean isCurrent(Cut cut, Tables open) throws RocksDBException {
    return stream(open).filter(it -> it.id == cut.stream.id && it.beginMillis != NOT_BEGUN).isPresent();
  }

  /** It also writes while the disk is nearly full, because uploads free space. */
  private <T> T write(Step<T> step) {
    return within(open -> {
      try {
        return step.on(open);
      } catch (RocksDBException cause) {
        database.fail(cause);
        throw cause;
      }
    });
  }

  private <T> T within(Step<T> step) {
    var open = database.enter();
    try {
      if (open == null || database.state() == DiskState.FAILED) {
        throw new EngineException(String.valueOf(database.refusal()));
      }
      return step.on(open);
    } catch (RocksDBException cause) {
      throw new EngineException("the log of changes cannot be used: " + EngineException.line(cause), cause);
    } finally {
      database.leave();
    }
  }
}
