package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.storage.element.RecentElements;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Strays;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.GlobMatcher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A store in memory. The simulation runs on it, and the store on disk is compared with it. It loses nothing unless a
 * test asks for that.
 */
public final class MemoryReplicaStore implements ReplicaStore, StepContext, SlotStates {
  /** How many records a scan looks at for one page. */
  public static final int SCAN_LOOKS = 1_000;

  private final TreeMap<Key, StoredRecord> records = new TreeMap<>();
  private final TreeMap<Integer, Long> actors = new TreeMap<>();
  private final Loans loans = new Loans();
  private final MemoryHints hints = new MemoryHints();
  private final MemoryTrees trees = new MemoryTrees();
  private final MemorySlots slots = new MemorySlots();
  private final RecentElements recent = new RecentElements();
  private final MemoryWatermarks watermarks = new MemoryWatermarks();
  private final MemoryDisks disks = new MemoryDisks();
  private long era = FIRST_ERA;
  private final HybridClock clock;
  private final RandomGenerator actorIds;
  private Moment now = new Moment(0, 0);
  private Ring ring = Ring.empty();
  private Ring owners = Ring.empty();
  private NodeId self = new NodeId(0);

  public MemoryReplicaStore(HybridClock clock, RandomGenerator actorIds) {
    this.clock = clock;
    this.actorIds = actorIds;
    trees.rebuild(records);
  }

  /** Steps are compared with this ring from now on. */
  public void onRing(Ring newRing, NodeId itself) {
    ring = newRing;
    onOwners(newRing, itself);
  }

  /** The store counts records of slots that this ring gives to others. */
  public void onOwners(Ring newRing, NodeId itself) {
    owners = newRing;
    self = itself;
    slots.onRing(newRing);
  }

  /** The records themselves. A test may read them or roll them back. */
  public TreeMap<Key, StoredRecord> records() {
    return records;
  }

  /** The actor of each slot. A test copies them to the store of the next process. */
  public TreeMap<Integer, Long> actors() {
    return actors;
  }

  /** The hints, for the same purpose. */
  public MemoryHints hints() {
    return hints;
  }

  public MemoryDisks disks() {
    return disks;
  }

  /** The trees are updated with each step, as in the store on disk. */
  public MemoryTrees trees() {
    return trees;
  }

  /** Acts as after a possible loss of writes: new actors stamp from now on, and every slot is catching up. */
  public void forgetActors() {
    forget(false);
  }

  /** @param promises whether promises may be lost as well */
  public void forget(boolean promises) {
    actors.clear();
    era++;
    slots.forget(era, promises);
  }

  public void losePromises(int slot) {
    slots.losePromises(slot, era);
  }

  /** Acts as after an absence for longer than others keep hints. */
  public void miss() {
    actors.clear();
    era++;
    slots.miss(era);
  }

  /** Limits losses to these slots, so that slots which a test does not use need not catch up. */
  public void concern(Collection<Integer> used) {
    slots.concern(used);
  }

  /** Continues on another disk with that disk's content. The era does not go back, because other nodes may know it. */
  public void becomes(MemoryReplicaStore disk) {
    long before = era;
    records.clear();
    actors.clear();
    slots.clear();
    continueFrom(disk);
    era = Math.max(before, era);
  }

  /** Continues as the store of the next process on the same disk. */
  public void continueFrom(MemoryReplicaStore former) {
    records.putAll(former.records);
    trees.rebuild(records);
    actors.putAll(former.actors);
    hints.continueFrom(former.hints);
    slots.continueFrom(former.slots);
    disks.write(former.disks.known());
    era = former.era;
  }

  @Override
  public long era() {
    return era;
  }

  @Override
  public Wholeness wholeness(int slot) {
    return slots.wholeness(slot);
  }

  @Override
  public Wholeness lacking(int slot) {
    return slots.lacking(slot);
  }

  @Override
  public int nextLacking(int from) {
    return slots.nextLacking(from);
  }

  @Override
  public long gainedIn(int slot) {
    return slots.gainedIn(slot);
  }

  @Override
  public boolean isLossAccepted(int slot) {
    return slots.isLossAccepted(slot);
  }

  @Override
  public boolean isCatchingUp() { return slots.isCatchingUp(); }

  @Override
  public List<StoreAnswer> perform(List<StoreStep> steps, Moment at) {
    now = at;
    var answers = new ArrayList<StoreAnswer>(steps.size());
    for (var asked : steps) {
      answers.add(EpochStep.isOutdated(asked, ring)
          ? new StoreAnswer.Moved(ring.epoch())
          : switch (EpochStep.within(asked)) {
            case StoreStep.OnKey onKey -> apply(onKey);
            case StoreStep.FetchPage page -> fetched(page);
            case StoreStep.FetchRange range -> fetched(range);
            case StoreStep.Look look -> StoreAnswer.CatchingUp.unless(look.key().slot(), this, seen(look));
            case StoreStep.SumElements sum -> sums(sum);
            case HintStep.ReportMissed report -> trees.onMissed();
            case HintStep.CountKept count -> hints.tally(Strays.count(owners, self, trees));
            case HintStep.Report report -> new ReapAnswer.Reported(hints.tally(Strays.count(owners, self, trees)),
                owners.isEmpty() ? ReapAnswer.Reported.NO_EPOCH : owners.epoch(), watermarks.take(records, now));
            case HintStep hint -> hint(hint);
            case ReapStep reap -> reap(reap);
            case MigrationStep step -> throw new IllegalArgumentException("no former release wrote here: " + step);
            case DiskStep.Acquire acquire -> disks.perform(
                new DiskStep.Acquire(acquire.slots().union(slots.unconcerned()), acquire.learned()), self, owners,
                now.wallMillis());
            case DiskStep step -> disks.perform(step, self, owners, now.wallMillis());
            case BatchStep step -> throw new IllegalArgumentException("a step for the ledger");
            case StoreStep.Leftovers left -> leftovers(left);
            case TreeStep.Compare compare -> slots.isCatchingUp()
                ? compare.marked(compare.apply(trees), slots::wholeness)
                : compare.apply(trees);
            case TreeStep.Digests digests -> trees.digested(digests, records);
            case TreeStep.Divide divide -> divide.apply(trees.digested(divide.part(), records));
            case StoreStep.Scan scan -> {
              var page = page(scan);
              yield slots.marked(page, scan.ranges(), scan.from().slot(), page.next().slot());
            }
            case StoreStep.Count count ->
              slots.marked(new StoreAnswer.Counted(count(count)), count.ranges(), 0, Slot.COUNT);
            case CountWithHashes count -> count.answer(this, trees::hash, range -> count(count.database(), range));
            case SlotStep.Records listing -> slots.list(listing, records);
            case SlotStep.ReportLoss report -> new SlotAnswer.Lost(slots.needingProof().ranges());
            case SlotStep.AcceptLoss accept -> slots.accept(accept);
            case SlotStep.Complete complete -> slots.complete(complete);
            case SlotStep.Fill fill -> SlotStep.Fill.answer(fill.merges().stream().map(this::apply).toList());
            case SlotStep.Gain gain -> gain(gain);
            case SlotStep.IsReady ready -> ready.apply(slots.gainedIn(ready.slot()), slots.lacking(ready.slot()),
                keysIn(ready.slot()));
            case EpochStep inner -> throw new IllegalStateException("an epoch within another");
          });
    }
    return answers;
  }

  /** Slots without keys never catch up. So a new disk that holds only such slots would never acquire them. */
  public Disk withSlotsWithoutKeys(Disk own) {
    return own.acquired().isEmpty() ? own.acquiring(slots.unconcerned()) : own;
  }

  @Override
  public int sweepExpired(int limit, Moment at, ExpiryListener listener) {
    int looked = 0;
    for (var key : List.copyOf(records.keySet())) {
      looked += at.isConfirmed() && looked < limit && sweep(key, at.wallMillis(), listener) ? 1 : 0;
    }
    return looked;
  }

  /** Returns whether the record has changed. */
  private boolean sweep(Key key, long wallMillis, ExpiryListener listener) {
    var record = held(key);
    if (key.isElement()) {
      var root = held(key.collection());
      record.fieldExpiredAt(root, wallMillis).ifPresent(due -> listener.onOverdue(key.collection(), due));
      boolean drops = record.isDroppedBy(root);
      if (drops) {
        trees.onChanged(key, new ReapStep.Release(key, record), record, StoredRecord.EMPTY);
        watermarks.onChanged(key, record, StoredRecord.EMPTY);
        records.remove(key);
      }
      return drops;
    }
    var collapsed = record.collapseExpiredStrings(wallMillis);
    if (collapsed != record) {
      record.expiredAt(wallMillis).ifPresent(due -> listener.onCollapsed(key, due));
      records.put(key, collapsed);
    }
    collapsed.collectionExpiredAt(wallMillis).ifPresent(due -> listener.onOverdue(key, due));
    return collapsed != record;
  }

  @Override
  public long actor(int slot) {
    return actors.computeIfAbsent(slot, unknown -> actorIds.nextLong());
  }

  @Override
  public Loans loans() {
    return loans;
  }

  @Override
  public void retireActor(int slot, VersionVector dropped) {
    actors.computeIfPresent(slot, (same, actor) -> FarWrites.hasWriteOf(actor, dropped) ? null : actor);
  }

  @Override
  public long freshActor() {
    return actorIds.nextLong();
  }

  @Override
  public HybridClock clock() {
    return clock;
  }

  @Override
  public Moment now() {
    return now;
  }

  private StoreAnswer hint(HintStep step) {
    if (step instanceof HintStep.OnKey onKey && !onKey.isReadOnly()) {
      disks.onWritten();
    }
    return hints.perform(step, this);
  }

  private StoreAnswer gain(SlotStep.Gain gain) {
    if (gain.isNew()) {
      actors.remove(gain.slot());
    }
    return slots.gain(gain, era);
  }

  private StoreAnswer apply(StoreStep.OnKey step) {
    var own = held(step.key());
    var seen = outlineIf(step::isEnough, own);
    var current = Parts.together(seen, step.elements(),
        id -> outlineIf(outline -> step.isEnough(id, outline), held(step.key().element(id))));
    var applied = step.apply(current, this);
    if (applied.record() != current) {
      replace(step.key(), step, own, changed(Parts.own(applied.record(), seen), seen, own));
      for (var id : step.elements()) {
        var key = step.key().element(id);
        var before = current.element(id);
        replace(key, step, held(key), changed(Parts.element(id, applied.record(), before), before, held(key)));
      }
    }
    return applied.answer();
  }

  /** It omits far smaller values than a store on disk, so that the simulation checks each step's judgement. */
  private static StoredRecord outlineIf(Predicate<StoredRecord> isEnough, StoredRecord whole) {
    var outline = Outlines.of(whole, Long.BYTES);
    return isEnough.test(outline) ? outline : whole;
  }

  private static StoredRecord changed(StoredRecord after, StoredRecord seen, StoredRecord whole) {
    if (after == seen) {
      return whole;
    }
    Outlines.requireWhole(after);
    return after;
  }

  private StoredRecord held(Key key) {
    return records.getOrDefault(key, StoredRecord.EMPTY);
  }

  private void replace(Key key, StoreStep step, StoredRecord before, StoredRecord now) {
    trees.onChanged(key, step, before, now);
    noteChange(key, before, now);
    if (now != before) {
      disks.onWritten();
    }
    watermarks.onChanged(key, before, now);
    if (now.isEmpty()) {
      records.remove(key);
    } else if (now != before) {
      records.put(key, now);
    }
  }

  private void noteChange(Key key, StoredRecord before, StoredRecord after) {
    if (key.isElement() && before != after) {
      recent.onChanged(key, now.steadyMillis());
    }
  }

  @Override
  public boolean isKeeper(Key key) {
    return owners.isKeeper(self, key.slot(), 0);
  }

  @Override
  public boolean hasHeldSince(Key key, StoredRecord deleted, long watermark) {
    return watermarks.hasHeldSince(key, deleted, watermark);
  }

  @Override
  public boolean hasElements(Key key) {
    return elements(key).findFirst().isPresent();
  }

  private Stream<Key> elements(Key collection) {
    long first = collection.firstElement();
    return records.subMap(new Key(Bytes.EMPTY, collection.slot(), first, 0), true,
        new Key(Bytes.EMPTY, collection.slot(), first + Key.LAST_PLACE + 1, 0), false).keySet().stream()
        .filter(key -> key.isElement() && key.collection().equals(collection));
  }

  /** The summary of a key, made from all its elements. */
  public Summary summary(Key key) {
    var type = Summary.typeOf(held(key));
    var deleted = held(key).deleted(0);
    var summary = Summary.NONE;
    for (var element : type == ValueType.STRING ? List.<Element>of() : elements(key, type, List.of())) {
      summary = summary.changing(element.id(), StoredRecord.EMPTY, element.record(), deleted);
    }
    return summary;
  }

  private List<Element> elements(Key collection, ValueType type, List<Bytes> apart) {
    return elements(collection).map(key -> new Element(key.elementId(), held(key)))
        .filter(it -> it.id().at(0) == type.ordinal() && !apart.contains(it.id())).toList();
  }

  private StoreAnswer sums(StoreStep.SumElements sum) {
    var seen = seen(new StoreStep.Look(sum.key(), sum.page()));
    return sum.answer(seen.record().elements(), held(sum.key()).deleted(0), seen.lastPlace());
  }

  private StoreAnswer.Seen seen(StoreStep.Look look) {
    var whole = seen(look.key(), look.selected());
    return new StoreAnswer.Seen(Outlines.of(whole.record(), look.outlineAboveBytes()), whole.summary(),
        whole.lastPlace(), outline(whole.survey(), look.outlineAboveBytes()));
  }

  private static Survey outline(Survey it, int aboveBytes) {
    return new Survey(it.isCounted(), it.sum(), it.count(),
        it.listed().stream().map(each -> new Element(each.id(), Outlines.of(each.record(), aboveBytes))).toList(),
        it.next(), it.changed());
  }

  private StoreAnswer.Seen seen(Key key, Selected selected) {
    var deleted = held(key).deleted(0);
    return switch (selected) {
      case Selected.Ids ids -> new StoreAnswer.Seen(with(key, ids.ids()), summary(key));
      case Selected.Page page -> {
        var found = page(key, page, it -> page.since().map(since -> it.hasChangedSince(since, deleted))
            .orElseGet(() -> it.live(deleted, 0).isPresent()));
        yield new StoreAnswer.Seen(found.record(), summary(key), found.lastPlace(), Survey.NONE);
      }
      case Selected.Range range -> new StoreAnswer.Seen(with(key, range.apart()), summary(key), Key.LAST_PLACE,
          new MemorySurvey(key, range, deleted, elements(key, range.type(), range.apart()), 0).survey(List.of())
              .withSum(0));
    };
  }

  private StoredRecord with(Key key, List<Bytes> ids) {
    return Parts.together(held(key), ids, id -> held(key.element(id)));
  }

  private StoreAnswer fetched(StoreStep.FetchPage fetch) {
    var deleted = held(fetch.key()).deleted(0);
    var found = page(fetch.key(), fetch.page(), it -> !Purge.hasDeleted(deleted, it.record().version()));
    return StoreAnswer.CatchingUp.unless(fetch.key().slot(), this,
        fetch.answer(held(fetch.key()), found.record().elements(), found.lastPlace()));
  }

  private StoreAnswer.HeldPage page(Key collection, Selected.Page page, Predicate<Element> isListed) {
    var found = new ArrayList<Element>();
    int lastPlace = Key.LAST_PLACE;
    int last = -1;
    long bytes = 0;
    for (var key : elements(collection).filter(it -> page.includes(it.elementId()))
        .filter(it -> isListed.test(new Element(it.elementId(), held(it)))).toList()) {
      int place = Key.place(key.elementId());
      if (place != last && (found.size() >= page.limit() || bytes >= Selected.Page.MAX_BYTES)) {
        lastPlace = last;
        break;
      }
      last = place;
      bytes += held(key).valueBytes();
      found.add(new Element(key.elementId(), held(key)));
    }
    found.sort(Comparator.comparing(Element::id));
    return new StoreAnswer.HeldPage(held(collection).withElements(found), lastPlace);
  }

  private StoreAnswer fetched(StoreStep.FetchRange fetch) {
    var own = held(fetch.key());
    var apart = with(fetch.key(), fetch.range().apart());
    var others = elements(fetch.key(), fetch.range().type(), fetch.range().apart());
    return StoreAnswer.CatchingUp.unless(fetch.key().slot(), this,
        new StoreAnswer.HeldRange(Outlines.of(apart, fetch.outlineAboveBytes()),
            outline(new MemorySurvey(fetch.key(), fetch.range(), own.deleted(0), others, now.wallMillis())
                .survey(recent.of(fetch.key(), fetch.range().type(), fetch.range().apart(), now.steadyMillis())),
                fetch.outlineAboveBytes())));
  }

  private StoreAnswer reap(ReapStep step) {
    var applied = step.apply(held(step.key()), this);
    replace(step.key(), step, held(step.key()), applied.record());
    return applied.answer();
  }

  private StoreAnswer leftovers(StoreStep.Leftovers asked) {
    var found = new ArrayList<Key>();
    var start = new Key(Bytes.EMPTY, asked.from().slot(), asked.from().position(), 0);
    for (var key : records.tailMap(start, true).keySet()) {
      var record = held(key);
      if (ReapStep.isLeftover(record) && record.version().greatestHlc() < asked.beforeHlc()
          && covers(asked.ranges(), key.slot())) {
        if (found.size() == asked.limit()) {
          return new StoreAnswer.Page(found, new ScanPoint(key.slot(), key.position()));
        }
        found.add(key);
      }
    }
    return new StoreAnswer.Page(found, ScanPoint.END);
  }

  private StoreAnswer.Page page(StoreStep.Scan scan) {
    var matcher = new GlobMatcher();
    var keys = new ArrayList<Key>();
    int looked = 0;
    Key last = null;
    var start = new Key(Bytes.EMPTY, scan.from().slot(), scan.from().position(), 0);
    for (var entry : records.tailMap(start, true).entrySet()) {
      var key = entry.getKey();
      if (!covers(scan.ranges(), key.slot()) || !scan.includes(key.database())) {
        continue;
      }
      boolean parts = last == null || last.slot() != key.slot() || last.position() != key.position();
      if (parts && (keys.size() >= scan.limit() || looked >= SCAN_LOOKS)) {
        return new StoreAnswer.Page(keys, new ScanPoint(key.slot(), key.position()));
      }
      looked++;
      last = key;
      if (scan.mayMatch(key, matcher) && scan.lists(entry.getValue(), now.wallMillis())) {
        keys.add(key);
      }
    }
    return new StoreAnswer.Page(keys, ScanPoint.END);
  }

  private long count(StoreStep.Count asked) {
    return withValue(records).filter(key -> key.database() == asked.database() && covers(asked.ranges(), key.slot()))
        .count();
  }

  private long count(int database, SlotRange range) {
    return withValue(records.subMap(new Key(Bytes.EMPTY, range.from(), 0, 0),
        new Key(Bytes.EMPTY, range.to() + 1, 0, 0))).filter(key -> key.database() == database).count();
  }

  private long keysIn(int slot) {
    return withValue(records).filter(key -> key.slot() == slot).count();
  }

  private static Stream<Key> withValue(Map<Key, StoredRecord> records) {
    return records.entrySet().stream()
        .filter(entry -> entry.getValue().latest().filter(sibling -> !sibling.content().isTombstone()).isPresent())
        .map(Map.Entry::getKey);
  }

  static boolean covers(List<SlotRange> ranges, int slot) {
    for (var range : ranges) {
      if (range.covers(slot)) {
        return true;
      }
    }
    return false;
  }
}
