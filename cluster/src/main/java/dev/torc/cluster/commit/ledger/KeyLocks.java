package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.HashedKeys;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys that batches lock at this replica. A batch may be committed and acknowledged while its writes are not in the
 * records yet. So the answer to a plain step names the locks that the step has found ({@link #beside}), and its
 * coordinator waits for their end.
 *
 * <p>
 * The ledger takes a lock before it compares the fingerprint, and releases it after the writes are merged. So a plain
 * write either finds the lock, or makes the vote fail.
 */
public final class KeyLocks {
  /**
   * Stands for the locks of a ledger that is not loaded. A wait for it is one for all locks that the ledger then has.
   */
  public static final List<Long> UNKNOWN = List.of(0L, 0L);

  private static final int MOST_CONTENDED = 1_024;

  /** Immutable. Several batches hold a key only if all of them just read it, at one fingerprint. */
  public record Lock(List<Long> batches, boolean isShared, long fingerprint, List<Wide> wide) {
    Lock(List<Long> batches, boolean isShared, long fingerprint) {
      this(batches, isShared, fingerprint, List.of());
    }
  }

  /** The locks of a batch in pieces. None is shared. Another key with the same hash waits needlessly. */
  record Wide(long batch, HashedKeys keys, BitSet writtenSlots) {}

  /** Its lock holds all {@link Wide} ones, so the map publishes them to other threads. */
  private static final Key WIDE_KEY = Key.of(Key.LAST_DATABASE, Bytes.of("wide"));

  /** Marks a ledger that is not loaded. It is in a map, because only the maps are safe for other threads. */
  private static final Key ANY_KEY = Key.of(Key.LAST_DATABASE, Bytes.EMPTY);

  private final Map<Key, Lock> locks;

  /** Until when plain writes of a key are to be sent as ordered requests, in steady time. */
  private final Map<Key, Long> contended;

  /** Both maps are empty. If other threads than the ledger's call {@link #beside}, they must be concurrent maps. */
  public KeyLocks(Map<Key, Lock> locks, Map<Key, Long> contended) {
    this.locks = locks;
    this.contended = contended;
  }

  /** False while {@link #beside} changes no answer. */
  public boolean matter() {
    return !locks.isEmpty() || !contended.isEmpty();
  }

  /** While the ledger is not loaded, every key counts as locked. */
  public void onLoaded(boolean isLoaded) {
    locks.compute(ANY_KEY, (key, before) -> isLoaded ? null : new Lock(UNKNOWN, false, 0));
  }

  /**
   * The answers to steps, with the locks of their keys. A scan or a count reads the slots of all shards, and a batch
   * may end at another shard meanwhile. So their locks are those from before.
   *
   * @param perform may answer only the first steps
   */
  public List<StoreAnswer> around(List<StoreStep> steps, Supplier<List<StoreAnswer>> perform, Moment now) {
    var before = new TreeMap<Integer, StoreAnswer.Locked>();
    for (int i = 0; i < steps.size() && !locks.isEmpty(); i++) {
      var step = EpochStep.within(steps.get(i));
      if ((step instanceof StoreStep.Scan || step instanceof StoreStep.Count || step instanceof CountWithHashes)
          && beside(step, new StoreAnswer.Counted(0), now) instanceof StoreAnswer.Locked locked) {
        before.put(i, locked);
      }
    }
    var answers = perform.get();
    if (before.isEmpty() && !matter()) {
      return answers;
    }
    var marked = new ArrayList<StoreAnswer>(answers.size());
    for (int i = 0; i < answers.size(); i++) {
      marked.add(before.containsKey(i)
          ? marked(answers.get(i), before.get(i).batches(), false)
          : beside(steps.get(i), answers.get(i), now));
    }
    return marked;
  }

  /** Whether the answer to one of the steps would name a lock now. */
  public boolean concernAny(List<StoreStep> steps, Moment now) {
    for (int i = 0; i < steps.size() && !locks.isEmpty(); i++) {
      if (beside(steps.get(i), LedgerAnswers.CONFIRMED, now) instanceof StoreAnswer.Locked) {
        return true;
      }
    }
    return false;
  }

  /** The answer to a step, with the locks of its keys. No other step on these keys may run between the two. */
  public StoreAnswer beside(StoreStep step, StoreAnswer answer, Moment now) {
    return switch (EpochStep.within(step)) {
      case StoreStep.OnKey it -> marked(answer, batches(it.key()), !it.isReadOnly() && isContended(it.key(), now));
      case StoreStep.Look it -> marked(answer, batches(it.key()), false);
      case StoreStep.FetchPage it -> marked(answer, batches(it.key()), false);
      case StoreStep.FetchRange it -> marked(answer, batches(it.key()), false);
      case StoreStep.Scan it -> marked(answer, batches(it.ranges()), false);
      case StoreStep.Count it -> marked(answer, batches(it.ranges()), false);
      case CountWithHashes it -> marked(answer, batches(it.ranges()), false);
      default -> answer;
    };
  }

  private static StoreAnswer marked(StoreAnswer answer, List<Long> batches, boolean isContended) {
    return (batches.isEmpty() && !isContended) || answer instanceof StoreAnswer.Failed
        || answer instanceof StoreAnswer.Moved ? answer : new StoreAnswer.Locked(answer, batches, isContended);
  }

  private List<Long> batches(Key key) {
    var lock = locks.getOrDefault(key, locks.get(ANY_KEY));
    return lock == null ? wideBatches(key) : lock.batches();
  }

  private List<Long> batches(List<SlotRange> ranges) {
    var slots = SlotSet.of(ranges);
    return locks.containsKey(ANY_KEY)
        ? UNKNOWN
        : Stream.concat(
            locks.entrySet().stream().filter(it -> slots.contains(it.getKey().slot()))
                .flatMap(it -> it.getValue().batches().stream()),
            wide().stream()
                .filter(it -> ranges.stream().anyMatch(range -> range.covers(it.writtenSlots.nextSetBit(range.from()))))
                .map(Wide::batch))
            .distinct().sorted().toList();
  }

  private List<Wide> wide() {
    var holder = locks.get(WIDE_KEY);
    return holder == null ? List.of() : holder.wide;
  }

  /** The batches in pieces that lock the key. */
  List<Long> wideBatches(Key key) {
    var all = wide();
    return all.isEmpty()
        ? List.of()
        : all.stream().filter(it -> it.keys.contains(HashedKeys.hash(key))).map(Wide::batch).toList();
  }

  void publish(List<Wide> all) {
    locks.compute(WIDE_KEY, (key, before) -> all.isEmpty() ? null : new Lock(List.of(), false, 0, all));
  }

  private boolean isContended(Key key, Moment now) {
    return !contended.isEmpty() && contended.getOrDefault(key, Long.MIN_VALUE) > now.steadyMillis();
  }

  /** Whether one of these batches locks one of the keys. */
  boolean isAnyLockedBy(Predicate<Long> batch, List<KeyPart> parts) {
    for (var part : parts) {
      if (locks.get(part.key()) instanceof Lock lock && lock.batches().stream().anyMatch(batch)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the step reads no record that a waiting outcome changes. The outcome then counts as a later arrival. */
  public boolean mayPassOutcomes(BatchStep step) {
    return step instanceof BatchStep.Accept
        || (step instanceof BatchStep.Prepare it && !isAnyLockedBy(any -> true, it.batch().keys()));
  }

  public boolean isLocked(Key key) {
    return !batches(key).isEmpty();
  }

  boolean isLockedForWrite(Key key) {
    return locks.get(key) instanceof Lock lock && !lock.isShared();
  }

  /** Whether no lock is in the way of a batch that uses the key like this. */
  boolean isFreeFor(KeyPart part) {
    var lock = locks.get(part.key());
    return lock == null || lock.isShared() && !part.isWritten() && lock.fingerprint() == part.fingerprint();
  }

  /** Changes nothing where the batch holds the lock already. */
  void lock(long batch, List<KeyPart> parts) {
    List<Long> alone = List.of(batch);
    for (var part : parts) {
      var held = locks.get(part.key());
      if (held == null) {
        locks.put(part.key(), new Lock(alone, !part.isWritten(), part.fingerprint()));
      } else if (!held.batches().contains(batch)) {
        locks.put(part.key(), new Lock(Stream.concat(held.batches().stream(), alone.stream()).toList(),
            held.isShared() && isFreeFor(part), held.fingerprint()));
      }
    }
  }

  void unlock(long batch, List<KeyPart> parts) {
    for (var part : parts) {
      var held = locks.get(part.key());
      if (held != null && held.batches().size() == 1 && held.batches().getFirst() == batch) {
        locks.remove(part.key());
      } else if (held != null) {
        locks.put(part.key(), new Lock(held.batches().stream().filter(other -> other != batch).toList(),
            held.isShared(), held.fingerprint()));
      }
    }
  }

  /** Batches fail again and again, because the key changes before their vote. */
  void onContended(Key key, Moment now) {
    if (contended.size() < MOST_CONTENDED || contended.containsKey(key)) {
      contended.put(key, now.steadyMillis() + StoreAnswer.Locked.CONTENDED_MILLIS);
    }
  }

  void dropExpired(Moment now) {
    contended.values().removeIf(until -> until <= now.steadyMillis());
  }

  void clear() {
    locks.keySet().removeIf(key -> !key.equals(ANY_KEY));
    contended.clear();
  }
}
