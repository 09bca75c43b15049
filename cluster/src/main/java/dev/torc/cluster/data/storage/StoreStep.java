package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.element.CursorRange;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Counter;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.EarlyTombstones;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One step that a replica's store performs. It is data that can be sent, with its own pure code, so every store runs
 * the same code. A step on a key reads, decides and writes atomically.
 */
public sealed interface StoreStep
    permits StoreStep.OnKey, StoreStep.FetchPage, StoreStep.FetchRange, StoreStep.Look, StoreStep.SumElements,
    StoreStep.Scan,
    StoreStep.Count, CountWithHashes, StoreStep.Leftovers, EpochStep, BatchStep, DiskStep, MigrationStep, HintStep,
    SlotStep, ReapStep,
    TreeStep {
  /** Whether the answer waits until everything so far is on disk, whatever the store's setting for syncs. */
  default boolean isSynced() {
    return false;
  }

  /** Whether requests of clients go before it. */
  default boolean isBackground() { return false; }

  /**
   * Whether it may store a value. Other steps are performed until the disk is nearly full, so that clients can free
   * space.
   */
  default boolean storesValue() {
    return false;
  }

  /** Bytes of the values that the step carries. */
  default long valueBytes() {
    return 0;
  }

  /** A store asks for the ids of each step several times, and most steps have none or one. */
  private static <E> List<Bytes> ids(List<E> elements, Function<E, Bytes> id) {
    if (elements.size() < 2) {
      return elements.isEmpty() ? List.of() : List.of(id.apply(elements.getFirst()));
    }
    var ids = new ArrayList<Bytes>(elements.size());
    for (var element : elements) {
      ids.add(id.apply(element));
    }
    return ids;
  }

  /** A step on one key, and possibly on elements of its collection. */
  sealed interface OnKey extends StoreStep permits Fetch, Put, Merging, Confirm, LendStep, LoanStep {
    Key key();

    /** The ids of the elements that the step needs, none twice. */
    default List<Bytes> elements() {
      return List.of();
    }

    /**
     * @param current the replica's record, or {@link StoredRecord#EMPTY}; with the {@link #elements()}, also those that
     *   the replica does not have
     */
    Applied apply(StoredRecord current, StepContext context);

    /** Whether a store that cannot write can perform it. */
    default boolean isReadOnly() { return false; }

    /**
     * Whether the step has the same result with this outline of the key's record as with the whole record. The store
     * then neither reads nor keeps the omitted values.
     */
    default boolean isEnough(StoredRecord outline) {
      return false;
    }

    /** The same for the outline of one of the {@link #elements()}. */
    default boolean isEnough(Bytes id, StoredRecord outline) {
      return false;
    }

    /** Steps with the same effect, each on one record; empty if the step is indivisible. */
    default List<StoreStep> pieces() {
      return List.of();
    }
  }

  /** Whether the incoming record has replaced each value that the outline omits. */
  private static boolean replacesOmitted(StoredRecord incoming, StoredRecord outline) {
    return Outlines.allOmitted(outline, omitted -> incoming.hasSuperseded(omitted.dot()));
  }

  /** The record of the key comes last, because its version covers the elements. */
  private static List<StoreStep> pieces(Key key, StoredRecord incoming,
      BiFunction<Key, StoredRecord, StoreStep> step) {
    var pieces = new ArrayList<StoreStep>();
    incoming.elements().forEach(it -> pieces.add(step.apply(key.element(it.id()), it.record())));
    pieces.add(step.apply(key, incoming.withElements(List.of())));
    return pieces;
  }

  /** The record after a step. It is the same object if the step changed nothing. */
  record Applied(StoredRecord record, StoreAnswer answer) {}

  /**
   * Reads a record.
   *
   * @param valueLimitBytes if the record has more bytes of values, the answer contains only its version
   * @param withLocks whether the read needs each write that was committed. Then a replica that may have lost a lock
   *   does not count, and one whose migration of the key is open gives no record
   * @param elements the ids of the elements that the answer contains
   */
  record Fetch(Key key, int valueLimitBytes, boolean withLocks, List<Bytes> elements,
      int outlineAboveBytes) implements OnKey, ReadStep {
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    public Fetch {
      elements = List.copyOf(elements);
    }

    public Fetch(Key key, int valueLimitBytes, boolean withLocks, List<Bytes> elements) {
      this(key, valueLimitBytes, withLocks, elements, Outlines.WHOLE);
    }

    public Fetch(Key key, int valueLimitBytes) {
      this(key, valueLimitBytes, false);
    }

    public Fetch(Key key, int valueLimitBytes, boolean withLocks) {
      this(key, valueLimitBytes, withLocks, List.of());
    }

    /** Whether no outline is enough. */
    public boolean needsValues() {
      return valueLimitBytes == NO_LIMIT && outlineAboveBytes == Outlines.WHOLE;
    }

    @Override
    public Fetch outlining(int aboveBytes) {
      return new Fetch(key, valueLimitBytes, withLocks, elements, aboveBytes);
    }

    @Override
    public boolean isEnough(StoredRecord outline) {
      return outline.valueBytes() > valueLimitBytes || Outlines.hasUpTo(outline, outlineAboveBytes);
    }

    @Override
    public boolean isEnough(Bytes id, StoredRecord outline) {
      return isEnough(outline);
    }

    @Override
    public Applied apply(StoredRecord current, StepContext context) {
      boolean small = valueLimitBytes == NO_LIMIT || current.valueBytes() <= valueLimitBytes;
      var told = small
          ? new StoreAnswer.Held(Outlines.of(current, outlineAboveBytes))
          : new StoreAnswer.HeldVersion(current.version(), current.siblings().size());
      if (withLocks && context.isUnsettled(key)) {
        return new Applied(current, StoreAnswer.Failed.UNSETTLED);
      }
      // Locks are lost with the promises. Without them, the read could miss a batch that was committed.
      if (withLocks && context.wholeness(key.slot()).lacksPromises()) {
        return new Applied(current, new StoreAnswer.CatchingUp(told, context.hasLostSynced(key.slot())));
      }
      return new Applied(current, StoreAnswer.CatchingUp.unless(key.slot(), context,
          told));
    }

    @Override
    public boolean isReadOnly() { return true; }
  }

  /**
   * Reads a record with a page of its elements.
   *
   * @param mostSent if the page has more elements, the answer contains only their sum
   */
  record FetchPage(Key key, Selected.Page page, int mostSent, int outlineAboveBytes) implements StoreStep, ReadStep {
    public FetchPage(Key key, Selected.Page page, int mostSent) {
      this(key, page, mostSent, Outlines.WHOLE);
    }

    @Override
    public FetchPage outlining(int aboveBytes) {
      return new FetchPage(key, page, mostSent, aboveBytes);
    }

    /** @param own the record of the key */
    public StoreAnswer answer(StoredRecord own, List<Element> found, int lastPlace) {
      return found.size() <= mostSent
          ? new StoreAnswer.HeldPage(Outlines.of(own.withElements(found), outlineAboveBytes), lastPlace)
          : new StoreAnswer.HeldPageSum(Outlines.of(own, outlineAboveBytes), lastPlace, RecordHash.of(found));
    }
  }

  /** Reads a record with a survey of its elements. Answered with {@link StoreAnswer.HeldRange}. */
  record FetchRange(Key key, Selected.Range range, int outlineAboveBytes) implements StoreStep, ReadStep {
    public FetchRange(Key key, Selected.Range range) {
      this(key, range, Outlines.WHOLE);
    }

    @Override
    public FetchRange outlining(int aboveBytes) {
      return new FetchRange(key, range, aboveBytes);
    }
  }

  /**
   * Reads a record with its {@link dev.torc.cluster.data.storage.element.Summary} and some of its elements, all of one
   * state. Answered with {@link StoreAnswer.Seen}, or with {@link StoreAnswer.Cause#COUNTING} while the collection has
   * no summary yet, or no positions for the range. Each further step then counts more of it.
   */
  record Look(Key key, Selected selected, int outlineAboveBytes) implements StoreStep, ReadStep {
    public Look(Key key, Selected selected) {
      this(key, selected, Outlines.WHOLE);
    }

    /** Enough for the fingerprint of the key. */
    public static Look atOutline(Key key) {
      return new Look(key, Selected.NONE, Outlines.SMALL_BYTES);
    }

    @Override
    public Look outlining(int aboveBytes) {
      return new Look(key, selected, aboveBytes);
    }
  }

  /**
   * Divides a range of places evenly, and sums up the live elements of each part as a {@link Summary} does. Answered
   * with {@link StoreAnswer.ElementSums}.
   */
  record SumElements(Key key, ValueType type, CursorRange range, int parts) implements StoreStep {

    public static final int MOST_PARTS = 256;

    /** The answer ends after so many elements, because other steps wait meanwhile. */
    public static final int MOST_ELEMENTS = 8_192;

    public SumElements {
      if (type == ValueType.STRING || parts < 1 || parts > Math.min(MOST_PARTS, range.width())) {
        throw new IllegalArgumentException(parts + " parts of " + range + " in a " + type.word());
      }
    }

    public Selected.Page page() {
      return new Selected.Page(type, range.first(), MOST_ELEMENTS);
    }

    /** @param live the elements of the {@link #page}, which ends at {@code lastPlace} */
    public StoreAnswer answer(List<Element> live, VersionVector deleted, int lastPlace) {
      var sums = new ArrayList<>(Collections.nCopies(parts, new StoreAnswer.ElementSums.Part(0, 0, 0)));
      for (var element : live) {
        int place = Key.place(element.id());
        if (place <= range.last()) {
          int index = range.indexOf(place, parts);
          var part = sums.get(index);
          sums.set(index, new StoreAnswer.ElementSums.Part(part.count() + 1,
              part.bytes() + element.id().size() + element.record().valueBytes(),
              part.checksum() ^ Summary.term(element.id(), element.record(), deleted)));
        }
      }
      return new StoreAnswer.ElementSums(sums, Math.min(lastPlace, range.last()));
    }
  }

  /**
   * A new write. Only this step and {@link LendStep} create a dot. The dot is above every HLC that the write supersedes
   * or follows: those of this record, of the client's context, and {@code seenHlc}. That holds even if this machine's
   * clock is slow.
   *
   * @param seenHlc the coordinator's clock, so that a write through another node also sorts after earlier ones
   * @param limits a write is refused if it adds a sibling beyond them; a write that adds none is always taken
   * @param writes to elements of the key's collection, sorted by id. The content then is the collection
   * @param isFar whether it is stamped as one of the {@link FarWrites}
   */
  record Put(Key key, Content content, Causality causality, long seenHlc, SiblingLimits limits,
      List<ElementWrite> writes, boolean isFar) implements OnKey {
    public static final StoreAnswer.Failed OVERDUE = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
        "the time that UNTIL names has passed");

    public Put {
      writes = ElementWrite.checked(writes);
    }

    public Put(Key key, Content content, Causality causality, long seenHlc, SiblingLimits limits,
        List<ElementWrite> writes) {
      this(key, content, causality, seenHlc, limits, writes, false);
    }

    public Put(Key key, Content content, Causality causality, long seenHlc) {
      this(key, content, causality, seenHlc, SiblingLimits.NONE, List.of());
    }

    @Override
    public List<Bytes> elements() {
      return ids(writes, ElementWrite::id);
    }

    @Override
    public Applied apply(StoredRecord current, StepContext at) {
      return stamp(current, at);
    }

    public Applied stamp(StoredRecord current, Stamper at) {
      return applyAs(Hint.NO_ACTOR, current, at);
    }

    /** A write needs no value that it supersedes. */
    @Override
    public boolean isEnough(StoredRecord outline) {
      return writes.isEmpty() && !content.isCollection() && !content.isIncrement()
          && supersedesOmitted(outline);
    }

    /** A publication keeps the values of an element, and each write keeps those that are hidden. */
    @Override
    public boolean isEnough(Bytes id, StoredRecord outline) {
      return content.collection().strong().size() == 0 && supersedesOmitted(outline)
          && Outlines.allOmitted(outline, omitted -> !omitted.content().isHidden(content.collection().deleted()));
    }

    private boolean supersedesOmitted(StoredRecord outline) {
      return causality.latestOnly()
          || Outlines.allOmitted(outline, omitted -> causality.supersedes(omitted.dot(), outline.version()));
    }

    public Put far() {
      return new Put(key, content, causality, seenHlc, limits, writes, true);
    }

    /**
     * Performs the write.
     *
     * @param actor stamps the write; {@link Hint#NO_ACTOR} for the slot's own actor
     */
    Applied applyAs(long actor, StoredRecord current, Stamper at) {
      if (causality.isOverdue(at.now().wallMillis())) {
        return new Applied(current, OVERDUE);
      }
      // A write from a node with a wrong clock may already be here. Only a client that has seen it can supersede it.
      if (at.clock().isTooFarAhead(causality.greatestHlc(), at.now()) && !causality.isKnownTo(current.version())) {
        return refused(current, StoreAnswer.Cause.BAD_CONTEXT,
            "the context is further ahead than the clocks may differ (clock.max-skew)");
      }
      if (!causality.isWithin(current.version()) || mayLackCounts(current)
          || (content.isIncrement() && !causality.isKnownTo(current.version()))) {
        return refused(current, StoreAnswer.Cause.BEHIND, "this replica has not seen the write that the context names");
      }
      if (leavesCounts(current)) {
        return refused(current, StoreAnswer.Cause.BAD_CONTEXT,
            "the key is a counter and was changed after the context; read it again");
      }
      at.clock().fold(seenHlc, at.now());
      if (content.isCollection() && !content.isTombstone()) {
        return writeElements(actor, current.collapseExpired(at.now().wallMillis()), at);
      }
      if (content.isIncrement()) {
        return count(actor, current, at);
      }
      var dot = newDot(actor, current, at);
      var record = current.update(causality, dot, content);
      if (addsTooMany(current, record)) {
        return refused(current, StoreAnswer.Cause.SIBLINGS, "the key has " + current.siblings().size()
            + " siblings, " + current.valueBytes()
            + " bytes (siblings.max, siblings.max-bytes); read it and write with its context");
      }
      return new Applied(record, new StoreAnswer.Stored(dot, record, Before.of(current, at.now().wallMillis()),
          causality.latestOnly() ? unseen(current) : 0));
    }

    /** An increment supersedes all siblings, and contains what they say together. */
    private Applied count(long actor, StoredRecord current, Stamper at) {
      long wall = at.now().wallMillis();
      var held = current.latestLive(wall).map(Sibling::content);
      if (held.filter(it -> !it.isString()).isPresent()) {
        return refused(current, StoreAnswer.Cause.WRONG_TYPE,
            held.get().hasSegments() ? Errors.NOT_AN_INTEGER : Errors.WRONG_TYPE);
      }
      long by = content.counter().number();
      var refusal = Increments.refusal(held, by);
      if (refusal.isPresent()) {
        return refused(current, StoreAnswer.Cause.WRONG_TYPE, refusal.get());
      }
      var dot = newDot(actor, current, at);
      var record = current.replacedBy(current.counting(by, dot, wall), VersionVector.EMPTY, dot);
      return new Applied(record, new StoreAnswer.Stored(dot, record, Before.of(current, wall)));
    }

    /**
     * All elements get the dot that the record of the key gets. Deletions do not renew the collection, so they do not
     * keep it beside a concurrent deletion of the whole key.
     */
    private Applied writeElements(long actor, StoredRecord current, Stamper at) {
      if (!writes.isEmpty() && content.collection().strong().size() > 0) {
        return hideElements(current);
      }
      long wall = at.now().wallMillis();
      var visible = current.latestLive(wall);
      if (!content.collection().isReplacing() && current.isOfOtherType(content.collection().type(), wall)
          && !content.collection().deleted().covers(visible.get().dot())) {
        return refused(current, StoreAnswer.Cause.WRONG_TYPE,
            "Operation against a key holding the wrong kind of value");
      }
      var dot = newDot(actor, current, at);
      boolean adds = writes.isEmpty() || writes.stream().anyMatch(write -> !write.content().isTombstone());
      var stamped = content.stamped(dot, current.written());
      var record = adds ? current.replacedBy(stamped, VersionVector.EMPTY, dot) : current.seen(dot);
      var deleted = current.deleted(wall).merge(stamped.collection().deleted());
      var written = new ArrayList<Element>(writes.size());
      for (var write : writes) {
        var before = current.element(write.id());
        written.add(new Element(write.id(),
            before.update(causality, dot, write.content()).keepingHidden(before, deleted)));
      }
      return new Applied(record.withElements(written),
          new StoreAnswer.Stored(dot, record.withElements(written), Before.of(current, wall)));
    }

    /** Adds values that readers do not see yet ({@link Publication}). The record of the key stays as it is. */
    private Applied hideElements(StoredRecord current) {
      var publication = Publication.of(content.collection());
      var written = new ArrayList<Element>(writes.size());
      for (var write : writes) {
        written.add(new Element(write.id(), current.element(write.id()).hiding(publication, write.content())));
      }
      var record = current.withElements(written);
      return new Applied(record, new StoreAnswer.Stored(publication.dot(), record, Before.NOTHING));
    }

    @Override
    public boolean storesValue() {
      return writes.isEmpty() ? !content.isTombstone() : writes.stream().anyMatch(it -> !it.content().isTombstone());
    }

    @Override
    public long valueBytes() {
      return content.value().size() + ElementWrite.bytes(writes);
    }

    /** A write can only delete counts that its replica holds. */
    private boolean mayLackCounts(StoredRecord current) {
      return deletesCounts(current) && !causality.isKnownTo(current.version());
    }

    /** The context does not say how much of a later count its client has seen. */
    private boolean leavesCounts(StoredRecord current) {
      return deletesCounts(current) && !causality.latestOnly() && current.siblings().stream()
          .anyMatch(it -> it.content().isCount() && !causality.supersedes(it.dot(), current.version()));
    }

    private boolean deletesCounts(StoredRecord current) {
      return !content.isIncrement() && content.counter() == Counter.NONE && current.hasCounts();
    }

    private Dot newDot(long actor, StoredRecord current, Stamper at) {
      long usual = actor == Hint.NO_ACTOR ? at.actor(key.slot()) : actor;
      return new Dot(isFar ? FarWrites.actor(usual) : usual, event(current, at));
    }

    private boolean addsTooMany(StoredRecord current, StoredRecord record) {
      int siblings = record.siblings().size();
      return siblings > 1 && siblings > current.siblings().size()
          && (siblings > limits.max() || record.valueBytes() > limits.maxBytes());
    }

    private int unseen(StoredRecord current) {
      int unseen = 0;
      for (var sibling : current.siblings()) {
        unseen += causality.supersedes(sibling.dot(), current.version()) ? 0 : 1;
      }
      return unseen;
    }

    private static Applied refused(StoredRecord current, StoreAnswer.Cause cause, String reason) {
      return new Applied(current, new StoreAnswer.Failed(cause, reason));
    }

    private long event(StoredRecord current, Stamper at) {
      long past = Math.max(current.version().greatestHlc(), causality.greatestHlc());
      for (var element : current.elements()) {
        past = Math.max(past, element.record().version().greatestHlc());
      }
      return Math.max(at.clock().tick(at.now()), past + 1);
    }
  }

  /** A step that merges a record into that of the replica. */
  sealed interface Merging extends OnKey {
    StoredRecord incoming();

    @Override
    default List<Bytes> elements() {
      return ids(incoming().elements(), Element::id);
    }

    @Override
    default boolean isEnough(StoredRecord outline) {
      return replacesOmitted(incoming(), outline);
    }

    @Override
    default boolean isEnough(Bytes id, StoredRecord outline) {
      return replacesOmitted(incoming().element(id), outline);
    }

    @Override
    default long valueBytes() {
      return incoming().heldBytes();
    }
  }

  /** Merges the whole record of another replica. */
  record Merge(Key key, StoredRecord incoming) implements Merging {
    private static final StoreAnswer OF_NEW_KEY = new StoreAnswer.Merged(Before.NOTHING);

    public Merge {
      Outlines.requireWhole(incoming);
    }

    @Override
    public List<StoreStep> pieces() {
      return StoreStep.pieces(key, incoming, Merge::new);
    }

    @Override
    public Applied apply(StoredRecord current, StepContext at) {
      at.clock().fold(incoming.version().greatestHlc(), at.now());
      if (current == StoredRecord.EMPTY && !incoming.isEmpty()) {
        return new Applied(incoming, OF_NEW_KEY);
      }
      var merged = key.isElement()
          ? current.merge(incoming)
          : EarlyTombstones.merge(current, incoming, at.clock().furthestMillis(at.now()));
      var record = merged.equals(current) ? current : merged;
      boolean hasMoreCounts = incoming.hasCounts() && !merged.equals(incoming);
      var before = Before.of(current, incoming, at.now().wallMillis());
      return new Applied(record, new StoreAnswer.Merged(before,
          hasMoreCounts || isHiddenBesideBatches(before, merged)
              ? merged.withElements(List.of())
              : StoredRecord.EMPTY));
    }

    private boolean isHiddenBesideBatches(Before before, StoredRecord merged) {
      return merged.knowsBatches() && !incoming.siblings().isEmpty()
          && incoming.siblings().getLast().dot().actor() != Dot.BATCHES
          && before.isLaterThan(incoming.siblings().getLast().dot());
    }

    @Override
    public boolean storesValue() {
      return !ReapStep.isDeleted(incoming);
    }
  }

  /**
   * Merges the writes of a committed batch into a node's own store. A nearly full disk does not refuse it, because the
   * replica has voted for the batch.
   *
   * @param commitMillis the time of its {@link Change}
   */
  record Commit(Key key, StoredRecord incoming, long commitMillis) implements Merging {
    private static final StoreAnswer MERGED = new StoreAnswer.Merged(Before.NOTHING);

    /** Of a batch with no other key. */
    public Commit(Key key, StoredRecord incoming) {
      this(key, incoming, Hlc.millis(incoming.version().greatestHlc()));
    }

    @Override
    public List<StoreStep> pieces() {
      return StoreStep.pieces(key, incoming, (piece, record) -> new Commit(piece, record, commitMillis));
    }

    @Override
    public Applied apply(StoredRecord current, StepContext at) {
      at.clock().fold(incoming.version().greatestHlc(), at.now());
      var merged = current.merge(incoming);
      return new Applied(merged.equals(current) ? current : merged, MERGED);
    }
  }

  /**
   * Asks whether this replica has seen a write, or a later one that covers it.
   *
   * @param version the answer is yes if the record's version covers this
   * @param synced whether the record must also be on disk
   */
  record Confirm(Key key, VersionVector version, boolean synced) implements OnKey {
    @Override
    public Applied apply(StoredRecord current, StepContext at) {
      return new Applied(current, new StoreAnswer.Confirmed(current.version().covers(version)));
    }

    @Override
    public boolean isEnough(StoredRecord outline) {
      return true;
    }

    @Override
    public boolean isSynced() { return synced; }

    /** Other requests do not wait for its sync. */
    @Override
    public boolean isBackground() { return synced; }

    @Override
    public boolean isReadOnly() { return !synced; }
  }

  /** For a scan of the keys of all clients, whatever their database. */
  int EVERY_DATABASE = -1;
  /** For a scan of the elements of all collections. It is for a node's own store. */
  int ELEMENTS = -2;
  /** For a scan of the keys and elements of all clients that have siblings. No key is in it. */
  int SIBLINGS = Key.ELEMENTS - 1;

  /**
   * Lists keys with a live value in {@code ranges} (ascending, apart from each other), starting at {@code from}. A
   * store looks at a limited number of records for one answer. So a page may be short or empty without being the last.
   * Keys with the same position are always on one page.
   *
   * @param database below {@link Key#LAST_DATABASE}, or {@link #EVERY_DATABASE}, {@link #ELEMENTS} or {@link #SIBLINGS}
   * @param withHidden whether it also lists keys whose values lie behind a later deletion
   * @param pattern keys that do not match it may be left out
   */
  record Scan(int database, List<SlotRange> ranges, ScanPoint from, int limit, boolean withHidden,
      Optional<Glob> pattern) implements StoreStep {
    public Scan(int database, List<SlotRange> ranges, ScanPoint from, int limit) {
      this(database, ranges, from, limit, false, Optional.empty());
    }

    /** Whether it lists the keys of this database. */
    public boolean includes(int keysDatabase) {
      return keysDatabase == database || database == EVERY_DATABASE && keysDatabase < Key.DATABASES
          || database == ELEMENTS && Key.isOfElements(keysDatabase)
          || (database == SIBLINGS && (keysDatabase < Key.DATABASES || Key.isOfElements(keysDatabase)));
    }

    /**
     * Whether the key's record must be read. An element has the name of its collection.
     *
     * @param matcher of this page. When its steps are used up, each key may match, and the client's node decides
     */
    public boolean mayMatch(Key key, GlobMatcher matcher) {
      return pattern.isEmpty() || matcher.matches(pattern.get(), (key.isElement() ? key.collection() : key).bytes())
          || matcher.isExhausted();
    }

    /** Whether it lists a key with this record. An element is there as long as any of its values is. */
    public boolean lists(StoredRecord record, long wallMillis) {
      if (database == SIBLINGS) {
        return record.siblings().size() > 1 && record.hasValue();
      }
      return database == ELEMENTS || withHidden ? record.hasValue() : record.isLive(wallMillis);
    }
  }

  /**
   * Counts the keys of a database with a value in {@code ranges}. Expired keys count until the sweep has removed them.
   */
  record Count(int database, List<SlotRange> ranges) implements StoreStep {}

  /**
   * Lists keys in {@code ranges} that have only tombstones left, none of it later than {@code
   * beforeHlc}. It reads committed data, and a page may be short, as in a scan. Slots are in order; the order of keys
   * within a slot is up to the store. So only the same store can interpret {@code from}.
   */
  record Leftovers(List<SlotRange> ranges, ScanPoint from, long beforeHlc, int limit) implements StoreStep {
    @Override
    public boolean isBackground() { return true; }
  }
}
