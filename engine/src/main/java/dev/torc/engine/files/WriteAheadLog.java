package dev.torc.engine.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What the write-ahead logs of a closed database hold. Reading them changes no file. Each record is a batch that begins
 * with the number of its first write and the count of its writes, so a missing batch leaves a gap in the numbers.
 */
public final class WriteAheadLog implements LogFile.Visitor {
  /** The number of the last write while no batch was read. */
  public static final long NO_WRITE = -1;

  private static final int BATCH_HEAD = Long.BYTES + Integer.BYTES;

  /** Damage that has readable batches behind it in the same file. */
  public record Hole(Path file, long offset, long lastBefore, long firstBehind) {}

  /** Null if the batches are not copied. */
  private final LogFile.Writer copy;

  private Path file;
  private long fileBytes;
  private boolean isFirstOfFile;

  /** Where the damage of the present file begins; negative if it has none. */
  private long faultOffset;

  private long last = NO_WRITE;

  /** The last write before the first fault or gap. */
  private long lastWhole = NO_WRITE;

  private boolean isBroken;
  private boolean isCutShort;
  private Hole hole;

  private WriteAheadLog(LogFile.Writer copy) {
    this.copy = copy;
  }

  public static WriteAheadLog inspect(DatabaseFiles files) throws IOException {
    return new WriteAheadLog(null).read(files);
  }

  /** Writes all readable batches as one new log. */
  public static void copy(DatabaseFiles files, Path to) throws IOException {
    try (var copy = new LogFile.Writer(to)) {
      new WriteAheadLog(copy).read(files);
    }
  }

  private WriteAheadLog read(DatabaseFiles files) throws IOException {
    for (var log : files.logs()) {
      file = log;
      fileBytes = Files.size(log);
      isFirstOfFile = true;
      faultOffset = -1;
      LogFile.read(log, this);
    }
    return this;
  }

  @Override
  public int wantedBytes() {
    return copy == null ? BATCH_HEAD : Integer.MAX_VALUE;
  }

  @Override
  public void onRecord(byte[] batch) throws IOException {
    var head = ByteBuffer.wrap(batch).order(ByteOrder.LITTLE_ENDIAN);
    long first = batch.length < BATCH_HEAD ? NO_WRITE : head.getLong();
    // Within damage, the bytes of a client's value may look like a record. They would not continue the numbers.
    if (first < 0 || faultOffset >= 0 && last != NO_WRITE && (first <= last || first > last + fileBytes)) {
      return;
    }
    if (isFirstOfFile && faultOffset < 0 && (first == lastWhole + 1 || lastWhole == NO_WRITE && hole == null)) {
      // An opening has dealt with the faults of the earlier files.
      isBroken = false;
      isCutShort = false;
      hole = null;
    } else if (faultOffset >= 0 || first != last + 1) {
      isBroken = true;
      hole = hole == null && faultOffset >= 0 ? new Hole(file, faultOffset, lastWhole, first) : hole;
    }
    if (copy != null && first > last) {
      copy.add(batch);
    }
    isFirstOfFile = false;
    last = first - 1 + head.getInt();
    lastWhole = isBroken ? lastWhole : last;
  }

  @Override
  public void onFault(long offset, boolean endsWithinRecord) {
    faultOffset = faultOffset < 0 ? offset : faultOffset;
    isCutShort |= endsWithinRecord;
    isBroken |= !endsWithinRecord;
  }

  /** The number of the last readable write, also behind damage. */
  public long last() {
    return last;
  }

  /** Whether nothing is damaged or missing, apart from the end of the last record. */
  public boolean isUnbroken() {
    return !isBroken;
  }

  /** Whether a file ends within a record. */
  public boolean isCutShort() { return isCutShort; }

  public Optional<Hole> hole() {
    return Optional.ofNullable(hole);
  }

  /**
   * The last write up to which a database lacks nothing. RocksDB passes zeros without an error if they end at a record.
   *
   * @param replayed the last write of the database after RocksDB has read these logs
   */
  public long reliable(long replayed) {
    return hole != null && replayed >= hole.firstBehind() ? hole.lastBefore() : replayed;
  }
}
