package dev.torc.cluster.coordination.strong;

import dev.torc.cluster.change.Age;
import dev.torc.cluster.change.OperationId;
import dev.torc.cluster.change.TransactionId;
import dev.torc.cluster.paxos.Ballot;
import dev.torc.cluster.paxos.Envelope;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.time.HybridClock;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.version.StoredRecord;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * What a coordinator holds as a proposer of strong operations: its identity, a queue for each key, and cached ballots.
 * A cached ballot was promised with the last acceptance, and saves the next operation on the key a round trip.
 *
 * <p>
 * The identity is random and new in each process. So no ballot and no strong write's dot repeats after a restart.
 */
public final class Proposer {
  private static final int LARGEST_CACHED_BYTES = 64 << 10;
  private static final long MAX_CACHED_BYTES = 8 << 20;
  private static final long ENTRY_BYTES = 512;

  /**
   * The value that was accepted last, and a promised ballot above it.
   *
   * @param since when the owners of the slot had last changed; other owners have not promised the ballot
   */
  record Cached(Ballot ballot, StoredRecord value, Envelope results, long since) {
    long bytes() {
      return ENTRY_BYTES + value.valueBytes() + results.valueBytes() + 40L * results.size();
    }
  }

  private final long process;
  private final HybridClock clock;
  private final RandomGenerator random;
  /** For each key with an open operation: the operations that wait for it. */
  private final TreeMap<Key, ArrayDeque<StrongCoordination>> lines = new TreeMap<>();
  private final LinkedHashMap<Key, Cached> cached = new LinkedHashMap<>();
  private final TreeSet<Key> rejoining = new TreeSet<>();
  private final TreeSet<Long> open = new TreeSet<>();
  private final LockWatch watch = new LockWatch(this);
  private final TransactionLines<TransactionCoordination> transactions = new TransactionLines<>();
  private long cachedBytes;
  private long lastHlc;
  private long nextNumber;
  private long nextTransaction;
  private long arrivals;

  public Proposer(HybridClock clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
    this.process = random.nextLong();
  }

  long process() {
    return process;
  }

  /** A new ballot, above the given one and above all earlier ones of this proposer. */
  Ballot newBallot(Ballot above, Moment now) {
    return new Ballot(newHlc(above.counter(), now), process);
  }

  /** A new HLC, above the given one and above all earlier ones of this proposer. So each of its dots is unique. */
  long newHlc(long above, Moment now) {
    return newHlcs(above, 1, now);
  }

  /** So many new HLCs, one after the other. Returns the first. */
  long newHlcs(long above, int count, Moment now) {
    long first = Math.max(Math.max(lastHlc, above) + 1, clock.tick(now));
    lastHlc = first + count - 1;
    return first;
  }

  /** A random time from 1 to {@code millis}, so that two proposers do not collide again. */
  long jitter(long millis) {
    return 1 + random.nextLong(Math.max(1, millis));
  }

  /** The age of a transaction that begins now. */
  Age newAge(Moment now) {
    return new Age(newHlc(0, now), process);
  }

  TransactionId newTransaction() {
    return new TransactionId(process, nextTransaction++);
  }

  public LockWatch watch() {
    return watch;
  }

  TransactionLines<TransactionCoordination> transactions() {
    return transactions;
  }

  /** The id of a new operation of a client. */
  OperationId open() {
    open.add(nextNumber);
    return new OperationId(process, nextNumber++);
  }

  void close(OperationId id) {
    open.remove(id.number());
  }

  /** The lowest number of an open operation. */
  long lowestOpen() {
    return open.isEmpty() ? nextNumber : open.first();
  }

  /** The number of the next operation that enters a queue. */
  long nextArrival() {
    return arrivals;
  }

  /**
   * Whether the operation may start. Otherwise {@link StrongCoordination#onFirst} is called when the operations before
   * it have ended.
   */
  boolean enter(Key key, StrongCoordination operation) {
    arrivals++;
    var line = lines.get(key);
    if (line != null) {
      line.add(operation);
      return false;
    }
    lines.put(key, new ArrayDeque<>(0));
    return true;
  }

  /** The next operation in the queue; null if there is none. */
  StrongCoordination leave(Key key) {
    var next = lines.get(key).poll();
    if (next == null) {
      lines.remove(key);
    }
    return next;
  }

  /** The operations that wait for the first one, in their order. */
  Iterable<StrongCoordination> waiting(Key key) {
    return lines.get(key);
  }

  /** These operations wait again, before all others. */
  void putBack(Key key, List<StrongCoordination> operations) {
    operations.reversed().forEach(lines.get(key)::addFirst);
  }

  /** Removes a waiting operation from the queue. */
  void giveUp(Key key, StrongCoordination operation) {
    lines.get(key).remove(operation);
  }

  /** Removes and returns the key's cached ballot, because a ballot is for one operation only; null if there is none. */
  Cached take(Key key) {
    var taken = cached.remove(key);
    cachedBytes -= taken == null ? 0 : bytesOf(key, taken);
    return taken;
  }

  /** Does nothing if no ballot was promised, or if the value is too large. */
  void keep(Key key, Cached known) {
    take(key);
    if (known.ballot().isNone() || known.bytes() > LARGEST_CACHED_BYTES) {
      return;
    }
    cached.put(key, known);
    cachedBytes += bytesOf(key, known);
    while (cachedBytes > MAX_CACHED_BYTES) {
      var oldest = cached.pollFirstEntry();
      cachedBytes -= bytesOf(oldest.getKey(), oldest.getValue());
    }
  }

  /** The key of an element contains its name, which may be far longer than its value. */
  private static long bytesOf(Key key, Cached known) {
    return key.bytes().size() + known.bytes();
  }

  /** False if a rejoin of the key is open already. */
  boolean beginRejoin(Key key) {
    return rejoining.add(key);
  }

  void endRejoin(Key key) {
    rejoining.remove(key);
  }
}
