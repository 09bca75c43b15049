package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A command on the merged path. It runs on what reads at its level have found, and its writes go out as plain ones. So
 * it needs no majority, and is not atomic. The command runs again after each round of reads, until it lacks nothing.
 */
public final class MergedRun {
  /** A collection that is replaced more often while it is read is taken as it was found. */
  private static final int MOST_RESTARTS = 3;
  private static final int PART_ELEMENTS = 1_000;

  /** What the command has done to one key. */
  public sealed interface Write {
    Key key();
  }

  /** A string, or a tombstone. */
  public record OfKey(Key key, Content content) implements Write {}

  /**
   * @param writes in the order of the command, so that a part has no item that was pushed after those of a later part
   * @param replaces whether the elements replace the key, which then gets the expiry
   */
  public record OfElements(Key key, ValueType type, List<ElementWrite> writes, boolean replaces, long expiresAtMillis)
      implements
        Write {
    /** Several writes, if one would hold up its replicas. Only the first one replaces the key. */
    private Stream<Write> parts() {
      if (writes.size() <= BatchKeyspace.SHORT_ELEMENTS || CollectionState.isIndivisible(type)) {
        return Stream.of(this);
      }
      return IntStream.iterate(0, from -> from < writes.size(), from -> from + PART_ELEMENTS)
          .mapToObj(
              from -> new OfElements(key, type, writes.subList(from, Math.min(writes.size(), from + PART_ELEMENTS)),
                  replaces && from == 0, expiresAtMillis));
    }
  }

  private final long nowMillis;
  private final long nameSalt;
  private ValueBlocks blocks;
  private final Map<Key, KeyCopy> copies = new LinkedHashMap<>();
  private final List<Need> needs = new ArrayList<>();
  private BatchKeyspace keyspace;
  private int restarts;
  private long heldBytes;
  private boolean isLong;

  /** Keys with a value that has changed between its outline and its fetch. They are read again with all values. */
  private final Set<Key> changing = new LinkedHashSet<>(0);

  /** @param nameSalt a random number, which tells the items of concurrent pushes apart */
  public MergedRun(long nowMillis, long nameSalt, ValueBlocks blocks) {
    this.blocks = blocks;
    this.nowMillis = nowMillis;
    this.nameSalt = nameSalt;
  }

  /** Whether a run was too long for an event loop. It has ended early, and no later run does. */
  public boolean isLong() {
    return isLong;
  }

  /** Empty if the command has {@link #needs}, or has just turned out to be {@linkplain #isLong long}. */
  public <R> Optional<R> run(Function<Keyspace, R> command) {
    boolean wasLong = isLong;
    needs.clear();
    keyspace = new BatchKeyspace(new Found(), nowMillis, 0, nameSalt);
    keyspace.begin(0, earlier -> {});
    try {
      var result = command.apply(keyspace);
      return needs.isEmpty() ? Optional.of(result) : Optional.empty();
    } catch (RuntimeException ended) {
      if (needs.isEmpty() && isLong == wasLong) {
        throw ended;
      }
      return Optional.empty();
    }
  }

  /** What must be read before the next run. */
  public List<Need.Look> needs() {
    return Need.together(needs).stream().map(Need.Look.class::cast).toList();
  }

  /** The threshold for the outlines of each of these reads. */
  public ToIntFunction<Need.Look> thresholds(List<Need.Look> looks) {
    int aboveBytes = Need.threshold(looks, heldBytes);
    return look -> look.isOfValues() || changing.contains(look.key()) ? Outlines.WHOLE : aboveBytes;
  }

  /** Returns what to read next, before the next run. */
  public Optional<Need.Look> onFound(Need.Look look, Outcome.Found found) {
    var copy = copies.get(look.key());
    if (copy == null || !copy.deleted.equals(found.record().deleted(0)) && restarts++ < MOST_RESTARTS) {
      copy = new KeyCopy(look.key(), KeyCopy.Origin.MERGED, found.record(), Summary.NONE);
      copies.put(look.key(), copy);
    }
    var survey = found.surveys().isEmpty() ? Survey.NONE : found.surveys().getFirst();
    var seen = new StoreAnswer.Seen(found.record(), Summary.NONE, found.lastPlace(), survey);
    copy.add(look, seen);
    heldBytes += KeyCopy.bytes(look.selected(), seen);
    return look.pagesAhead() == 0
        ? Optional.empty()
        : Need.Look.after(look.selected(), seen).map(next -> new Need.Look(look.key(), next, look.pagesAhead() - 1));
  }

  /** No replica can count the collection. A write needs the number only for its reply, so it uses 0. */
  public void onUncounted(Need.Look look) {
    var copy = copies.get(look.key());
    copy.add(look.selected(), new StoreAnswer.Seen(copy.root, Summary.NONE));
  }

  /** The writes of the last run. Those that add come first, so a member that is moved is never in neither set. */
  public List<Write> writes() {
    var writes = new ArrayList<Write>();
    keyspace.states().stream().filter(KeyState::isWritten).map(KeyState::merged).forEach(writes::add);
    writes.sort(Comparator.comparing(write -> write instanceof OfElements it
        && it.writes.stream().allMatch(element -> element.content().isTombstone())));
    return writes.stream()
        .flatMap(write -> write instanceof OfElements it && !replacesSource(it) ? it.parts() : Stream.of(write))
        .toList();
  }

  /** Such a write has no parts. The first one would delete the only copy of the elements in the others. */
  private boolean replacesSource(OfElements write) {
    return write.replaces() && copies.get(write.key()).hasElements();
  }

  /** The writes must get later dots than this, because the names of new items are made from it. */
  public long greatestHlc() {
    return keyspace.states().stream().filter(KeyState::isWritten).mapToLong(KeyState::tick).max().orElse(0);
  }

  private final class Found implements Reads {
    private final LackedValues values = new LackedValues(copies.values(), needs::add);
    /** Each need has a copy of its names. They count as memory of the command only once they are read. */
    private long lackedNameBytes;

    @Override
    public KeyCopy copy(Key key) {
      var known = copies.get(key);
      if (known == null) {
        needs.add(new Need.Look(key, Selected.NONE, 0));
      }
      return known == null ? new KeyCopy(key, KeyCopy.Origin.GUESS, StoredRecord.EMPTY, Summary.NONE) : known;
    }

    @Override
    public Optional<StoreAnswer.Seen> look(KeyCopy copy, Selected selected) {
      needs.add(new Need.Look(copy.key, selected, copy.pagesBefore(selected)));
      lackedNameBytes += KeyCopy.nameBytes(selected);
      if (lackedNameBytes > Outlines.PIECE_BYTES) {
        throw new Unavailable();
      }
      return Optional.empty();
    }

    @Override
    public Optional<StoredRecord> whole(KeyCopy copy, Bytes id, int bytes) {
      return values.whole(copy, id, bytes);
    }

    @Override
    public Unavailable onTorn(Key key) {
      copies.remove(key);
      changing.add(key);
      needs.clear();
      needs.add(new Need.Look(key, Selected.NONE, 0));
      return new Unavailable();
    }

    @Override
    public ValueBlocks blocks() {
      return blocks;
    }

    @Override
    public void checkpoint(boolean hasWorkedLong) {
      if (hasWorkedLong && !isLong) {
        isLong = true;
        // The shared ones belong to the event loop.
        blocks = new ValueBlocks(0);
        throw new Unavailable();
      }
    }

    @Override
    public boolean hasGuessed() {
      return !needs.isEmpty();
    }

    @Override
    public Unavailable lack(Need need) {
      throw new IllegalStateException("a merged command lists no keys");
    }

    @Override
    public Fetched fetched() {
      return new Fetched();
    }
  }
}
