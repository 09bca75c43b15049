package dev.torc.cluster.sim.history;

import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Violations;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The complete history of a key: a number for each write, and the set of writes that it had seen. No node of the
 * cluster has this information. By definition, a replica must hold those writes it has seen that none of its other
 * writes had seen.
 */
public final class KeyHistory {
  private final List<Dot> dots = new ArrayList<>();
  private final List<BitSet> pasts = new ArrayList<>();
  private final TreeMap<Dot, Integer> numbers = new TreeMap<>();
  /** The writes of batches, with their ranks. */
  private final TreeMap<Integer, Long> strong = new TreeMap<>();
  /** The batches that have only changed the expiry, with the siblings as they have left them. */
  private final TreeMap<Integer, List<Sibling>> expiries = new TreeMap<>();
  private boolean latestOnly;
  private final BitSet[] seen;
  private final BitSet[] onDisk;
  private final BitSet[] wiped;

  private final Losses losses;
  /** Writes that were deleted and then removed in an allowed way. */
  private final BitSet reaped = new BitSet();
  /**
   * The tombstones among them. A read beside their removal may repair a replica with one. A write after the removal
   * does not supersede it, and is later by the clock.
   */
  private final BitSet reapedTombstones = new BitSet();
  /** Writes that were on any disk, in a record or in a hint, and those with a borrowed dot. */
  private final BitSet synced = new BitSet();
  /**
   * Writes that a power cut removed before they were on any disk. None of them was acknowledged, so they count as never
   * applied.
   */
  private final BitSet vanished = new BitSet();

  KeyHistory(int nodes) {
    seen = sets(nodes);
    onDisk = sets(nodes);
    wiped = sets(nodes);

    losses = new Losses(nodes);
  }

  public static BitSet[] sets(int count) {
    var sets = new BitSet[count];
    for (int i = 0; i < count; i++) {
      sets[i] = new BitSet();
    }
    return sets;
  }

  /** The writes that the node's record in memory contains. */
  public BitSet seen(int node) {
    return seen[node];
  }

  /** The writes that remain if the power fails now. */
  public BitSet onDisk(int node) {
    return onDisk[node];
  }

  /** A deletion was removed in an allowed way. Later writes still count as later than the removed ones. */
  void onReaped(StoredRecord record) {
    reaped.or(covered(record.version()));
    record.siblings().stream().mapToInt(sibling -> number(sibling.dot())).filter(number -> number >= 0)
        .forEach(reapedTombstones::set);
  }

  public BitSet reaped() {
    return reaped;
  }

  public void onDisk(BitSet writes) {
    synced.or(writes);
  }

  /**
   * A power cut removed these writes from a node that syncs before it answers. If other nodes already know one of them,
   * their next step breaks an invariant.
   */
  void vanish(BitSet writes) {
    var gone = without(writes, synced);
    strong.keySet().forEach(gone::clear);
    vanished.or(gone);
  }

  public Losses losses() {
    return losses;
  }

  /** The writes that the node had on a disk that was replaced. */
  BitSet wiped(int node) {
    return wiped[node];
  }

  /** The writes that the node has on its disk, or had on an earlier one. */
  BitSet everOnDisk(int node) {
    var ever = (BitSet) onDisk[node].clone();
    ever.or(wiped[node]);
    return ever;
  }

  /** Records the write of a committed batch. */
  void addStrong(Sibling written, BitSet past) {
    strong.put(add(written.dot(), past), written.rank());
  }

  /** Records a batch without a new value. It is no sibling, and supersedes none. */
  void addExpiry(Dot dot, BitSet past, List<Sibling> siblings) {
    int number = add(dot, past);
    strong.put(number, dot.hlc());
    expiries.put(number, siblings);
  }

  /** The dot that a batch has stored, for that of one of its requests. A later request may have written the key too. */
  public Optional<Dot> committedAs(Dot dot) {
    return strong.keySet().stream().map(dots::get).filter(it -> it.hlc() >= dot.hlc()).findFirst();
  }

  /** Whether a new batch with this past has seen all earlier ones. */
  boolean followsAllBatches(BitSet past) {
    return strong.keySet().stream().allMatch(other -> reaped.get(other) || past.get(other));
  }

  /** The number of the write, or -1 if no node created the dot. */
  public int number(Dot dot) {
    int number = numbers.getOrDefault(dot, -1);
    return number >= 0 && vanished.get(number) ? -1 : number;
  }

  /** Also if the write has vanished. */
  boolean has(Dot dot) {
    return numbers.containsKey(dot);
  }

  public Dot dot(int number) {
    return dots.get(number);
  }

  /** The writes that this one had seen. */
  public BitSet past(int number) {
    return pasts.get(number);
  }

  int add(Dot dot, BitSet past) {
    dots.add(dot);
    pasts.add(past);
    numbers.put(dot, dots.size() - 1);
    return dots.size() - 1;
  }

  /** Such a write goes to all replicas at once. So it does not vanish with the power of one of them. */
  void addBorrowed(Dot dot, BitSet past) {
    synced.set(add(dot, past));
  }

  /** These writes are lost for good, except for those that a node still holds. */
  void vanish(BitSet writes, Set<Dot> held) {
    writes.stream().filter(number -> !held.contains(dots.get(number))).forEach(vanished::set);
  }

  public BitSet covered(VersionVector version) {
    var covered = new BitSet();
    for (int i = 0; i < dots.size(); i++) {
      covered.set(i, version.covers(dots.get(i)));
    }
    covered.andNot(vanished);
    return covered;
  }

  public BitSet covered(Context context) {
    var covered = covered(context.version());
    context.dot().filter(dot -> number(dot) >= 0).ifPresent(dot -> covered.set(number(dot)));
    return covered;
  }

  /** The values and deletions of a set that no other one of the set had seen. */
  BitSet visible(BitSet set) {
    var visible = (BitSet) set.clone();
    for (int i = set.nextSetBit(0); i >= 0; i = set.nextSetBit(i + 1)) {
      if (expiries.containsKey(i)) {
        visible.clear(i);
      } else {
        visible.andNot(pasts.get(i));
      }
    }
    return visible;
  }

  /** From now on, replicas keep only the latest of concurrent values of this key. */
  public void keepsLatestOnly() {
    latestOnly = true;
  }

  public void check(String holder, StoredRecord record, BitSet known, Violations violations) {
    var covered = covered(record.version());
    violations.check(isWithin(covered, known), Invariant.VERSIONS_COVER_WHAT_WAS_SEEN,
        () -> holder + " covers " + names(covered, known) + " in " + record);
    var remembered = without(known, reaped);
    violations.check(isWithin(remembered, covered), Invariant.NOTHING_SEEN_IS_FORGOTTEN,
        () -> holder + " lacks " + names(remembered, covered) + " in " + record);
    var held = new BitSet();
    for (var sibling : record.siblings()) {
      int number = number(sibling.dot());
      violations.check(number >= 0, Invariant.ANSWERS_BELONG,
          () -> holder + " holds a dot that no node created: " + sibling);
      held.set(Math.max(0, number), number >= 0);
    }
    var visible = visible(known);
    var mustHold = without(latestOnly ? latest(visible) : visible, reaped);
    violations.check(isWithin(mustHold, held), Invariant.NO_SIBLING_LOST,
        () -> holder + " lacks " + names(mustHold, held) + " in " + record);
    var everSeen = (BitSet) known.clone();
    everSeen.or(reaped);
    var mayHold = visible(everSeen);
    var judged = without(held, reapedTombstones);
    violations.check(isWithin(judged, visible) && isWithin(judged, mayHold), Invariant.NOTHING_SUPERSEDED_RETURNS,
        () -> holder + " still holds " + names(judged, mayHold) + " in " + record);
    record.siblings().forEach(sibling -> checkExpiry(holder, sibling, known, violations));
  }

  /** A read within a later batch may find a change that is never stored. */
  private void checkExpiry(String holder, Sibling held, BitSet known, Violations violations) {
    if (expiries.isEmpty()) {
      return;
    }
    expiries.descendingMap().entrySet().stream().filter(it -> known.get(it.getKey()))
        .flatMap(it -> it.getValue().stream()).filter(it -> it.dot().equals(held.dot())).findFirst()
        .ifPresent(last -> violations.check(held.expiryHlc() > last.expiryHlc() || hasExpiryOf(held, last),
            Invariant.LAST_EXPIRY_HOLDS, () -> holder + " holds " + held + " after " + last));
  }

  private static boolean hasExpiryOf(Sibling held, Sibling last) {
    return held.content().expiresAtMillis() == last.content().expiresAtMillis();
  }

  private Sibling ranked(int number) {
    return new Sibling(dot(number), Content.TOMBSTONE, strong.getOrDefault(number, dot(number).hlc()));
  }

  private BitSet latest(BitSet set) {
    var latest = new BitSet();
    set.stream().boxed().max(Comparator.comparing(this::ranked, Sibling::byRank)).ifPresent(latest::set);
    return latest;
  }

  public static boolean isWithin(BitSet part, BitSet whole) {
    return without(part, whole).isEmpty();
  }

  public static BitSet without(BitSet set, BitSet taken) {
    var rest = (BitSet) set.clone();
    rest.andNot(taken);
    return rest;
  }

  public String names(BitSet set, BitSet without) {
    return without(set, without).stream().mapToObj(dots::get).toList().toString();
  }
}
