package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a replica of format 1 or 2 stored as the acceptor of a key, without its promise and the results of operations.
 *
 * @param accepted the round in which the value was accepted
 * @param value accepted, but not necessarily chosen
 * @param lock of the transaction that holds the key
 * @param commits the writes of committed transactions whose primary key this is
 * @param body the stored bytes behind the stage
 */
public record FormerState(Stage stage, Ballot accepted, StoredRecord value, Optional<Lock> lock, List<Write> commits,
    Bytes body) {
  /** Of a replica that has stored nothing. */
  public static final FormerState NONE = new FormerState(Stage.ACCEPTED, Ballot.NONE, StoredRecord.EMPTY,
      Optional.empty(), List.of(), Bytes.EMPTY);

  /** Of two states of a key, the greater one is nearer to what the replicas have decided. */
  public static final Comparator<FormerState> ORDER = Comparator.comparing(FormerState::stage)
      .thenComparing(FormerState::accepted);

  private static final int STAMPED = 2;
  private static final int HAS_CONTENT = 1;
  private static final int HAS_LOCK = 2;
  private static final int HAS_RESULTS = 4;

  /** A replica replaces its state only by one of a later stage. */
  public enum Stage {
    /** As the former release wrote it. */
    ACCEPTED,
    /** Proposed as the last state of the key. It is the last one if a majority has sealed it. */
    SEALED,
    /** Its writes are on the disks of a majority. */
    FINISHED
  }

  public record Transaction(long process, long number) {}

  /**
   * @param primary the key at which the transaction commits
   * @param dot of the transaction's write to this key; empty in format 1
   * @param seen the version that this write supersedes
   */
  public record Lock(Transaction transaction, Key primary, Optional<Dot> dot, VersionVector seen) {}

  /** @param lock the dot of the key's lock; empty in format 1 */
  public record Write(Transaction transaction, Key key, Content content, Optional<Dot> lock) {}

  /** Whether this state may hold a write that the record lacks. */
  public boolean isOpen(StoredRecord record) {
    return stage != Stage.FINISHED && (!record.version().covers(value.version()) || isLockedIn(record));
  }

  /** Whether there is a lock, and the record has no write under it. */
  boolean isLockedIn(StoredRecord record) {
    return lock.isPresent() && lock.get().dot().filter(record.version()::covers).isEmpty();
  }

  /**
   * The value, with the write of the transaction that holds the key if that has committed. It depends on the states
   * alone, so all nodes compute the same record.
   *
   * @param committed at least the writes of that transaction, if it has committed
   */
  public StoredRecord completed(Key key, List<Write> committed) {
    if (!isLockedIn(value)) {
      return value;
    }
    var held = lock.orElseThrow();
    return committed.stream()
        .filter(it -> it.key.equals(key) && it.transaction.equals(held.transaction)
            && (it.lock.isEmpty() || it.lock.equals(held.dot)))
        .findFirst().map(write -> written(held, write.content)).orElse(value);
  }

  /** A lock of format 1 has no dot, so its transaction gets an actor of its own. */
  private StoredRecord written(Lock held, Content content) {
    long actor = SplitMix64.mix(held.transaction.process ^ SplitMix64.mix(held.transaction.number));
    long hlc = Math.max(accepted.counter(), value.version().greatestHlc()) + 1;
    return value.update(held.dot.isPresent() ? held.seen : value.version(), held.dot.orElse(new Dot(actor, hlc)),
        content);
  }

  /** Whether a batch has written the key. Then a majority had no open state, and an older write must not follow. */
  public static boolean isOutdatedBy(StoredRecord record) {
    return record.version().indexOf(Dot.BATCHES) >= 0;
  }

  public FormerState in(Stage later) {
    return new FormerState(later, accepted, value, lock, commits, body);
  }

  /** The first byte is the stage. The former releases wrote 1 there. */
  public Bytes encode() {
    return new ByteWriter(1 + body.size()).u8(stage.ordinal() + 1).raw(body.array(), 0, body.size()).finish();
  }

  /** @throws MalformedException if the bytes are not exactly one state */
  public static FormerState decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    int stage = in.u8() - 1;
    if (stage < 0 || stage >= Stage.values().length) {
      throw new MalformedException("an acceptor's state of stage " + stage);
    }
    if (in.remaining() == 0) {
      return NONE.in(Stage.values()[stage]);
    }
    in.raw(2 * Long.BYTES);
    var accepted = new Ballot(in.i64(), in.i64());
    var value = RecordCodec.read(in);
    FormerResults.skipSessions(in);
    var lock = readLock(in);
    var commits = readCommits(in);
    in.i64();
    in.end();
    return new FormerState(Stage.values()[stage], accepted, value, lock, commits,
        Bytes.of(Arrays.copyOfRange(bytes, 1, bytes.length)));
  }

  private static Optional<Lock> readLock(ByteReader in) {
    int kind = in.u8();
    if (kind > STAMPED) {
      throw new MalformedException("a lock of kind " + kind);
    }
    if (kind == 0) {
      return Optional.empty();
    }
    var transaction = new Transaction(in.i64(), in.i64());
    var primary = Key.read(in);
    in.i64();
    if (kind != STAMPED) {
      return Optional.of(new Lock(transaction, primary, Optional.empty(), VersionVector.EMPTY));
    }
    // The primary's N, and the age of the transaction.
    in.raw(1 + 2 * Long.BYTES);
    var dot = RecordCodec.readDot(in);
    return Optional.of(new Lock(transaction, primary, Optional.of(dot), RecordCodec.readVersion(in)));
  }

  private static List<Write> readCommits(ByteReader in) {
    var writes = new ArrayList<Write>();
    for (int commits = in.count(1); commits > 0; commits--) {
      var transaction = new Transaction(in.i64(), in.i64());
      for (int keys = in.count(1); keys > 0; keys--) {
        readWrite(transaction, in).ifPresent(writes::add);
      }
    }
    return writes;
  }

  /** Empty if the transaction has only locked the key. */
  private static Optional<Write> readWrite(Transaction transaction, ByteReader in) {
    var key = Key.read(in);
    int parts = in.u8();
    var content = (parts & HAS_CONTENT) == 0 ? Optional.<Content>empty() : Optional.of(RecordCodec.readContent(in));
    var dot = (parts & HAS_LOCK) == 0 ? Optional.<Dot>empty() : Optional.of(RecordCodec.readDot(in));
    if (dot.isPresent()) {
      in.u8();
    }
    if ((parts & HAS_RESULTS) != 0) {
      FormerResults.skipKeptResults(in);
    }
    return content.map(it -> new Write(transaction, key, it, dot));
  }
}
