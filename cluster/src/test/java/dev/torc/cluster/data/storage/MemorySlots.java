package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;
import java.util.function.UnaryOperator;

/** The state of the slots of the store in memory. */
final class MemorySlots implements SlotStates {
  /** The state of each slot; null for those that have the state {@link #others}. */
  private final Wholeness[] slots = new Wholeness[Slot.COUNT];
  private final TreeMap<Integer, Long> gained = new TreeMap<>();
  /** Those of {@link #gained} that survive a restart. */
  private final TreeMap<Integer, Long> storedGains = new TreeMap<>();
  /** What an owner that stays still has to take from the others; null for a slot with nothing to take. */
  private final Wholeness[] wanted = new Wholeness[Slot.COUNT];
  private final BitSet accepted = new BitSet();
  /** The slots that have had an entry in one of the arrays. */
  private final BitSet touched = new BitSet();
  private int wantedSlots;
  private Wholeness others = Wholeness.WHOLE;
  private long notWhole;
  /** The slots that can have losses; null for all. */
  private List<Integer> concerned;

  void concern(Collection<Integer> used) {
    concerned = List.copyOf(used);
  }

  void forget(long era, boolean promises) {
    change(was -> was.forget(era, promises));
  }

  void losePromises(int slot, long era) {
    touched.set(slot);
    slots[slot] = wholeness(slot).forget(era, true);
    count();
  }

  /** The slots that cannot have losses. */
  SlotSet unconcerned() {
    return concerned == null
        ? SlotSet.NONE
        : SlotSet.where(slot -> slots[slot] == null);
  }

  void miss(long era) {
    change(was -> was.miss(era));
  }

  private void change(UnaryOperator<Wholeness> then) {
    accepted.clear();
    touched.stream().forEach(slot -> slots[slot] = slots[slot] == null ? null : then.apply(slots[slot]));
    if (concerned == null) {
      others = then.apply(others);
    } else {
      concerned.forEach(touched::set);
      concerned.forEach(slot -> slots[slot] = slots[slot] == null ? then.apply(Wholeness.WHOLE) : slots[slot]);
    }
    count();
  }

  private void count() {
    notWhole = touched.stream().filter(slot -> slots[slot] != null && !slots[slot].isWhole()).count();
  }

  void clear() {
    Arrays.fill(slots, null);
    gained.keySet().removeAll(storedGains.keySet());
    storedGains.clear();
    count();
  }

  void continueFrom(MemorySlots former) {
    System.arraycopy(former.slots, 0, slots, 0, Slot.COUNT);
    storedGains.putAll(former.storedGains);
    gained.putAll(storedGains);
    touched.or(former.touched);
    others = former.others;
    concerned = former.concerned;
    count();
  }

  @Override
  public Wholeness wholeness(int slot) {
    return slots[slot] == null ? others : slots[slot];
  }

  @Override
  public Wholeness lacking(int slot) {
    var wholeness = wholeness(slot);
    return wholeness.isWhole() && wanted[slot] != null ? wanted[slot] : wholeness;
  }

  @Override
  public int nextLacking(int from) {
    if (!others.isWhole()) {
      return SlotStates.super.nextLacking(from);
    }
    int slot = touched.nextSetBit(from);
    while (slot >= 0 && lacking(slot).isWhole()) {
      slot = touched.nextSetBit(slot + 1);
    }
    return slot < 0 ? Slot.COUNT : slot;
  }

  @Override
  public boolean isCatchingUp() { return !others.isWhole() || notWhole > 0 || wantedSlots > 0; }

  /** An owner that stays has nothing more to take if the move was called off. */
  void onRing(Ring ring) {
    for (int slot = 0; slot < Slot.COUNT && wantedSlots > 0; slot++) {
      if (wanted[slot] != null && ring.since(slot) != gainedIn(slot)) {
        want(slot, Wholeness.WHOLE);
      }
    }
  }

  StoreAnswer marked(StoreAnswer answer, List<SlotRange> ranges, int first, int last) {
    return StoreAnswer.CatchingUp
        .ifAny(lackingSlots().filter(slot -> first <= slot && slot <= last)
            .filter(slot -> !wholeness(slot).isWhole() && MemoryReplicaStore.covers(ranges, slot))
            .mapToObj(this::wholeness), answer);
  }

  StoreAnswer accept(SlotStep.AcceptLoss accept) {
    accept.slots().filter(slot -> !wholeness(slot).isWhole()).forEach(accepted::set);
    return new StoreAnswer.Confirmed(true);
  }

  @Override
  public boolean isLossAccepted(int slot) {
    return accepted.get(slot);
  }

  StoreAnswer list(SlotStep.Records listing, TreeMap<Key, StoredRecord> records) {
    var kept = new ArrayList<SlotAnswer.Kept>();
    var next = list(listing, records, (key, record) -> {
      kept.add(new SlotAnswer.Kept(key, Bytes.of(RecordCodec.encode(record))));
      return record.valueBytes();
    });
    var page = new SlotAnswer.Records(kept, next);
    return listing.marked(page, this::wholeness);
  }

  private static <V> ScanPoint list(SlotStep.Records listing, TreeMap<Key, V> all, ToLongBiFunction<Key, V> taker) {
    long bytes = 0;
    Key last = null;
    var wanted = listing.wanted();
    var listed = all.entrySet().stream().filter(entry -> wanted.contains(ScanPoint.of(entry.getKey())))
        .filter(entry -> !listing.hasPassed(entry.getKey()));
    for (var entry : listed.toList()) {
      var key = entry.getKey();
      boolean parts = last != null && (last.slot() != key.slot() || last.position() != key.position());
      if ((parts || listing.cutsAt(bytes)) && bytes >= listing.maxBytes()) {
        return new ScanPoint(key.slot(), key.position());
      }
      bytes += taker.applyAsLong(key, entry.getValue()) + key.bytes().size() + 1;
      last = key;
    }
    return ScanPoint.END;
  }

  @Override
  public long gainedIn(int slot) {
    return gained.getOrDefault(slot, 0L);
  }

  StoreAnswer gain(SlotStep.Gain gain, long era) {
    gained.put(gain.slot(), gain.since());
    accepted.clear(gain.slot());
    if (gain.isNew()) {
      storedGains.put(gain.slot(), gain.since());
      become(gain.slot(), gain.apply(wholeness(gain.slot()), era));
    }
    want(gain.slot(), gain.wanted(era));
    return new StoreAnswer.Confirmed(true);
  }

  private void become(int slot, Wholeness now) {
    accepted.clear(slot);
    notWhole += (now.isWhole() ? 0 : 1) - (slots[slot] == null || slots[slot].isWhole() ? 0 : 1);
    slots[slot] = now;
    touched.set(slot);
  }

  private void want(int slot, Wholeness more) {
    wantedSlots += (more.isWhole() ? 0 : 1) - (wanted[slot] == null ? 0 : 1);
    wanted[slot] = more.isWhole() ? null : more;
    touched.set(slot);
  }

  StoreAnswer complete(SlotStep.Complete complete) {
    if (wholeness(complete.slot()).isWhole()) {
      var left = complete.applyToStaying(lacking(complete.slot()));
      left.ifPresent(more -> want(complete.slot(), more));
      return new StoreAnswer.Confirmed(left.isPresent());
    }
    var then = complete.apply(wholeness(complete.slot()));
    if (then.isPresent()) {
      become(complete.slot(), then.get());
      return new StoreAnswer.Confirmed(true);
    }
    return new StoreAnswer.Confirmed(false);
  }
}
