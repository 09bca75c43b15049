package dev.torc.engine.database;

import dev.torc.engine.config.EngineException;
import dev.torc.protocol.binary.MalformedException;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Damage on the disk: data that does not return as it was written. Each reader reports it here, and the first report is
 * logged as an error. The disk's thread then handles it ({@link Database#onSecond}). An I/O error does not count as
 * damage at first, because the disk may recover ({@link ErrorRecheck}).
 */
public final class Damage {
  private static final Logger LOG = LoggerFactory.getLogger(Damage.class);

  /** RocksDB gives the cause of an I/O error only as text. */
  private static final Pattern UNUSABLE_FILE = Pattern
      .compile("No such file or directory|While (pread|reading file).*Input/output error");

  private final LongAdder found = new LongAdder();
  private volatile String line;
  private volatile Unread unread;

  /** Whether the error is a wrong checksum of a block, or a value that cannot be decoded. */
  static boolean isOne(Exception cause) {
    return cause instanceof MalformedException || cause instanceof RocksDBException refused
        && refused.getStatus() != null && refused.getStatus().getCode() == Status.Code.Corruption;
  }

  /**
   * Whether an opening has failed because a file is damaged, missing or unreadable. A full disk, a missing permission
   * or the database of a later release are no damage.
   */
  static boolean preventsOpening(RocksDBException cause) {
    return isOne(cause) || UNUSABLE_FILE.matcher(String.valueOf(cause.getMessage())).find();
  }

  static RocksDBException of(String what) {
    return new RocksDBException(what, new Status(Status.Code.Corruption, Status.SubCode.None, what));
  }

  /**
   * Called by any thread, within the gate.
   *
   * @param what was read, such as "a record of slot 5"
   * @return whether this is damage or may be. It is then logged already, once for all damaged records
   */
  public boolean note(String what, Exception cause) {
    if (!isOne(cause)) {
      var unreadable = Unread.of(what, cause);
      if (unreadable.isPresent() && !isOpen()) {
        unread = unreadable.get();
        LOG.error("{} cannot be read: {}; if a second read fails too, it counts as damage", what,
            EngineException.line(cause));
      }
      return unreadable.isPresent();
    }
    onFound(what + " is damaged on the disk: " + EngineException.line(cause));
    return true;
  }

  private void onFound(String text) {
    found.increment();
    if (isFound()) {
      LOG.debug(text);
    } else {
      line = text;
      LOG.error("{}; the other replicas answer reads of it", text);
    }
  }

  /** The first read that failed with an I/O error and was not repeated yet; null if there is none. */
  Unread unread() {
    return unread;
  }

  void onSecondLook(Unread seen, boolean isReadable) {
    if (!isReadable) {
      onFound(seen.text());
    }
    unread = null;
  }

  /** Whether there is damage or possible damage that is not handled yet. */
  boolean isOpen() {
    return isFound() || unread != null;
  }

  /** Whether there is damage that is not handled yet. */
  public boolean isFound() { return line != null; }

  /** The first damage, as one line of text; null if there is none. */
  String line() {
    return line;
  }

  /** Called when the damaged database is set aside. */
  void onSetAside() {
    line = null;
    unread = null;
  }

  /** The number of reads that met damage since the start of the process. */
  public long count() {
    return found.sum();
  }
}
