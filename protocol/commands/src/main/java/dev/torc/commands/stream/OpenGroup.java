package dev.torc.commands.stream;

import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One consumer group during a command. A pending entry is one element that names its consumer, so it has at most one.
 * Each consumer counts its pending entries, and has an index of them. The group counts those that XNACK has released.
 */
final class OpenGroup {
  /** A consumer that polls more often does not write its time at each poll. */
  private static final long SEEN_STEP_MILLIS = 100;

  private final CommandRun run;
  private final OpenStream stream;
  private Layout.Group state;
  private boolean hasUnsavedState;
  /** Those that {@link #save} writes. */
  private final Map<Bytes, Layout.Consumer> changed = new TreeMap<>();

  OpenGroup(CommandRun run, OpenStream stream, Layout.Group state) {
    this.run = run;
    this.stream = stream;
    this.state = state;
  }

  Layout.Group state() {
    return state;
  }

  void setLastId(StreamId lastId, long entriesRead) {
    state = new Layout.Group(state.name(), lastId, entriesRead, state.released(), state.earliestMillis());
    stream.put(state.element());
  }

  /** The group delivers these entries, which follow its last id. */
  void advance(List<StreamEntry> entries) {
    long read = state.entriesRead();
    var last = state.lastId();
    for (var entry : entries) {
      if (read != StreamCommand.UNKNOWN && !stream.firstId().isAfter(last) && !stream.hasGapsFrom(last)) {
        read++;
      } else if (stream.header().added() > 0) {
        read = stream.addedUpTo(entry.id());
      }
      last = entry.id();
    }
    setLastId(last, read);
  }

  /** How many entries the group has not delivered; empty if deletions make that unknown. */
  OptionalLong lag() {
    if (stream.header().length() == 0 || (stream.firstId().isAfter(state.lastId()) && !stream.hasGaps())) {
      return OptionalLong.of(stream.header().length());
    }
    long added = stream.header().added();
    long read = state.entriesRead() != StreamCommand.UNKNOWN && !stream.hasGapsFrom(state.lastId())
        ? state.entriesRead()
        : stream.addedUpTo(state.lastId());
    return read == StreamCommand.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(added - read);
  }

  // ---- consumers

  Optional<Layout.Consumer> consumer(Bytes name) {
    return Optional.ofNullable(changed.get(name))
        .or(() -> stream.find(Layout.consumer(state.name(), name))
            .map(found -> Layout.Consumer.of(state.name(), found)));
  }

  /** Sorted by name. */
  List<Layout.Consumer> consumers() {
    return stream.list(Layout.consumers(state.name()), false)
        .map(found -> Layout.Consumer.of(state.name(), run.counted(found))).toList();
  }

  record Sizes(long consumers, long pending) {}

  /** A few consumers are read, because they count their pending entries. */
  Sizes sizes() {
    var span = Layout.consumers(state.name());
    var few = stream.list(span, false).limit(OpenStream.FEW).map(it -> Layout.Consumer.of(state.name(), it)).toList();
    return few.size() < OpenStream.FEW
        ? new Sizes(few.size(), state.released() + few.stream().mapToLong(Layout.Consumer::pending).sum())
        : new Sizes(stream.count(span), stream.count(Layout.pending(state.name(), StreamId.ZERO, StreamId.LAST)));
  }

  /** The consumer asks for entries. It is created if it does not exist. */
  void onSeen(Bytes name) {
    long nowMillis = run.input().nowMillis();
    var old = consumer(name);
    if (old.isEmpty()) {
      stream.emit("xgroup-createconsumer");
      changed.put(name, new Layout.Consumer(name, nowMillis, 0, Layout.Consumer.NEVER, true));
    } else if (nowMillis - old.get().seenMillis() >= SEEN_STEP_MILLIS) {
      changed.put(name, old.get().at(nowMillis, old.get().activeMillis()));
    }
  }

  /** The consumer gets entries that become pending. */
  void onActive(Bytes name) {
    long nowMillis = run.input().nowMillis();
    changed.put(name, consumer(name).orElseThrow().at(nowMillis, nowMillis));
  }

  private void count(Bytes name, int more) {
    consumer(name).ifPresent(it -> changed.put(name, it.adding(more)));
  }

  private void countReleased(int more) {
    state = new Layout.Group(state.name(), state.lastId(), state.entriesRead(), state.released() + more,
        state.earliestMillis());
    hasUnsavedState = true;
  }

  private void setEarliest(long millis) {
    state = new Layout.Group(state.name(), state.lastId(), state.entriesRead(), state.released(), millis);
    hasUnsavedState = true;
  }

  /** Writes the group and each consumer once, if they have changed. */
  void save() {
    if (hasUnsavedState) {
      stream.put(state.element());
      hasUnsavedState = false;
    }
    changed.values().forEach(consumer -> stream.put(consumer.element(state.name())));
    changed.clear();
  }

  // ---- pending entries

  Optional<Layout.Pending> pending(StreamId id) {
    return stream.find(Layout.pending(state.name(), id)).map(Layout.Pending::of);
  }

  /** Both ids are included. The caller counts those that it keeps. */
  Stream<Layout.Pending> pending(StreamId first, StreamId last, boolean isDescending) {
    return stream.list(Layout.pending(state.name(), first, last), isDescending).map(Layout.Pending::of);
  }

  /** The index may also name entries that were released, or given to another consumer, under format 3. */
  Stream<Layout.Pending> pendingOf(Bytes name, StreamId first, StreamId last) {
    var owner = consumer(name).filter(it -> it.pending() > 0);
    if (owner.isEmpty()) {
      return Stream.empty();
    }
    var candidates = owner.get().isIndexed()
        ? stream.list(Layout.owned(state.name(), name, first, last), false)
            .flatMap(indexed -> pending(Layout.idOf(indexed)).stream())
        : pending(first, last, false);
    return candidates.filter(it -> it.consumer().equals(name) && !it.isReleased()).limit(owner.get().pending());
  }

  /**
   * The pending entries that have been idle for longest, without the deleted ones. Released ones come first. It passes
   * all pending entries, because an index by time would cost each delivery two more writes. If none is idle, the group
   * stores the earliest delivery. Later calls pass no entry until that delivery can be idle.
   */
  List<Layout.Pending> idlest(long minMillis, long count) {
    long nowMillis = run.input().nowMillis();
    if (excludesIdle(state.earliestMillis(), minMillis)) {
      return List.of();
    }
    var kept = new TreeSet<>(
        Comparator.comparingLong(Layout.Pending::deliveredMillis).thenComparing(Layout.Pending::id));
    long earliestMillis = nowMillis;
    for (var each = pending(StreamId.ZERO, StreamId.LAST, false).iterator(); each.hasNext();) {
      var next = each.next();
      earliestMillis = Math.min(earliestMillis, next.shownMillis());
      if (next.isIdle(minMillis, nowMillis) && (kept.size() < count || kept.comparator().compare(next, kept.last()) < 0)
          && stream.find(Layout.entry(next.id())).isPresent()) {
        kept.add(kept.size() < count ? counted(next) : next);
      }
      if (kept.size() > count) {
        kept.removeLast();
      }
    }
    if (excludesIdle(earliestMillis, minMillis) && !run.hasWaited()) {
      setEarliest(earliestMillis);
    }
    return List.copyOf(kept);
  }

  private boolean excludesIdle(long earliestMillis, long minMillis) {
    return earliestMillis > 0 && Math.max(0, run.input().nowMillis() - earliestMillis) < minMillis;
  }

  Layout.Pending counted(Layout.Pending pending) {
    run.count(2, pending.consumer().size());
    return pending;
  }

  /** @param old the same entry as it is pending now */
  void assign(Optional<Layout.Pending> old, Layout.Pending next) {
    if (old.isEmpty() || !old.get().consumer().equals(next.consumer()) || old.get().isReleased() != next.isReleased()) {
      old.ifPresent(it -> disown(it, stream::remove));
      if (next.isReleased()) {
        countReleased(1);
      } else {
        count(next.consumer(), 1);
        stream.put(next.indexElement(state.name()));
      }
    }
    if (next.shownMillis() < state.earliestMillis()) {
      setEarliest(next.shownMillis());
    }
    stream.put(next.element(state.name()));
  }

  void release(Layout.Pending pending) {
    release(pending, stream::remove);
  }

  /** @param remove gets the names of its elements */
  void release(Layout.Pending pending, Consumer<Bytes> remove) {
    disown(pending, remove);
    remove.accept(Layout.pending(state.name(), pending.id()));
  }

  private void disown(Layout.Pending pending, Consumer<Bytes> remove) {
    if (pending.isReleased()) {
      countReleased(-1);
      return;
    }
    count(pending.consumer(), -1);
    stream.find(pending.indexElement(state.name()).name()).ifPresent(indexed -> remove.accept(indexed.name()));
  }
}
