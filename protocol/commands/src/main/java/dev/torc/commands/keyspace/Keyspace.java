package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.command.option.Glob;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The keys of all databases, as one command after another sees them. Each write is visible to the next call.
 *
 * <p>
 * A keyspace does not hide what has expired, check types, or remove a collection that has become empty. Each method may
 * throw {@link Unavailable}. It may also guess that a key is absent and go on. Such a run is discarded and repeated, so
 * a run must have no effect but its result.
 *
 * <p>
 * A keyspace keeps few values. It reads a large one when the command asks for its bytes, and that call may throw or
 * guess too. A command counts each value that it keeps.
 */
public interface Keyspace {
  long MAX_WORK_OF_VALUE = 8_000;

  /**
   * A part of a listing. Listings are in the order of a hash, so every unsigned number is a cursor, and 0 is the first.
   * What exists during a whole listing is on one of its pages.
   *
   * @param next the cursor of the next page; 0 after the last one
   */
  record Page<T>(List<T> items, long next) {}

  /**
   * A search for items of a list, from one position to before a later one.
   *
   * @param wanted it ends after so many matches, at least 1
   */
  record Search(SortPosition from, SortPosition to, boolean isDescending, Bytes value, long wanted) {
    public boolean matches(KeyElement item) {
      return item.payload().isEqualTo(value);
    }

    /** Whether it passes each item of a list with this length, whatever it finds. */
    public boolean passesAll(int length) {
      return wanted >= length && from.equals(SortPosition.FIRST) && to.equals(SortPosition.END);
    }

    /** The same search if it ends with this item. */
    public Search upTo(KeyElement item) {
      return new Search(isDescending ? item.position() : from, isDescending ? to : item.position().next(), isDescending,
          value, wanted);
    }

    /** The rest of the search behind this item, after so many matches. */
    Search behind(KeyElement item, long matches) {
      return new Search(isDescending ? from : item.position().next(), isDescending ? item.position() : to, isDescending,
          value, wanted - matches);
    }

    /** @param items all of its range that may match, in its direction */
    public void among(Stream<KeyElement> items, Consumer<KeyElement> found) {
      items.filter(this::matches).limit(wanted).forEachOrdered(found);
    }
  }

  Optional<Root> root(KeyName key);

  /** Keeps the elements of the key. */
  void put(KeyName key, Root root);

  /**
   * As {@link #put}, for a key that exists and gets no new value. So it supersedes no sibling.
   *
   * @param root the key's own, with another expiry
   */
  default void putExpiry(KeyName key, Root root) {
    put(key, root);
  }

  /** A string has just been copied. The copy also gets the siblings that commands do not see. */
  default void copySiblings(KeyName from, KeyName to) {}

  /** Removes the key with its elements. */
  void remove(KeyName key);

  /** The key is absent for commands. Removes its live siblings, which a later deletion or expiry hides. */
  default void removeHidden(KeyName key) {}

  /** As {@link #remove}, but a store writes a tombstone also if the key is absent. */
  void removeForGood(KeyName key);

  /** A number that changes with every write to the key or its elements. */
  long fingerprint(KeyName key);

  /**
   * Lists the keys that have not expired at this time. They do not count as read.
   *
   * @param count about how many names to return
   * @param pattern names that do not match it may be missing
   */
  Page<Bytes> keys(int database, long cursor, int count, Optional<Glob> pattern, long nowMillis);

  long size(int database);

  void flush(int database);

  /** Marks the present state. The mark is valid until the request ends, or is rolled back to an earlier one. */
  int savepoint();

  /** Takes back the writes since the savepoint. They no longer count as written. */
  void rollBack(int savepoint);

  /** The size of what the current request has written. */
  long writtenBytes();

  /** The number of keys and elements that the current request has written. */
  long writtenRecords();

  /** The present program has messages or events. Notes that in each key that it has written. */
  default List<KeyLink> link() {
    return List.of();
  }

  /** Whether the run has guessed, and will be discarded. An exception is no fault then. */
  default boolean hasGuessed() {
    return false;
  }

  /** Whether the keyspace reads at a weak level, and a write has changed the key between two of its reads. */
  default boolean hasChanged(KeyName key) {
    return false;
  }

  /** Whether the run holds up only requests for its own keys. */
  boolean isAside();

  /** The request calls a script, so it may run for as long as a script may. */
  void onScript();

  /** The next program begins. If the run is not aside, each method may end it once the program has worked too much. */
  default void onProgram() {}

  /** The wall time at which the request arrived or last waited for others. It stays while keys are fetched. */
  default long readyMillis() {
    return 0;
  }

  /** SCRIPT KILL has ended the present program. */
  default void onKilled() {}

  /** Whether the present program was killed in an earlier run of its request. */
  default boolean wasKilled() {
    return false;
  }

  /**
   * Counts work that the keyspace cannot see, before it is done. One unit takes about a microsecond.
   *
   * @throws Unavailable as {@link #checkpoint}
   */
  default void onWork(long units) {}

  /** The same for copying or passing values. One value alone is never too much, because nothing can split it. */
  default void onWork(long values, long bytes) {
    onWork(values + Math.min(bytes >> 10, Math.max(1, values) * MAX_WORK_OF_VALUE));
  }

  /**
   * The command is about to list so many elements. A run that this makes too long ends before it has read them.
   *
   * @throws Unavailable as {@link #checkpoint}
   */
  default void beforeListing(long elements) {}

  /**
   * Ends a run that is too long for its thread.
   *
   * @param isLong whether it has taken more time or memory than a run gets that is not aside
   * @throws Unavailable if the run must be repeated aside, or with more time
   */
  void checkpoint(boolean isLong);

  /** About the memory that the reads and writes of the current request take until they are committed. */
  long heldBytes();

  /** The names of the keys that the current request has read or written, if they are held until its commit. */
  default long keyNameBytes() {
    return 0;
  }

  // ---- The key of each method below is a collection that exists.

  int count(KeyName key);

  /** Whether the key may have elements that are not found here, and that its deletion would remove all the same. */
  default boolean mayLackElements(KeyName key) {
    return false;
  }

  Optional<KeyElement> element(KeyName key, Bytes name);

  void putElement(KeyName key, KeyElement element);

  void removeElement(KeyName key, Bytes name);

  default boolean maySpill() {
    return false;
  }

  /**
   * Replaces or removes an element that exists, and keeps that write outside the memory. Only {@link #count} shows it.
   * So the request ends with its present program.
   *
   * @param element empty to remove it
   * @throws SpillFailed if the disk does not take it
   */
  default void spill(KeyName key, Bytes name, Optional<KeyElement> element) {
    throw new UnsupportedOperationException("this keyspace does not spill");
  }

  /** Whether the current request has called {@link #spill}. */
  default boolean hasSpilled() {
    return false;
  }

  /**
   * How many stored elements of a list, a set or a sorted set the requests have removed one by one. Empty if the
   * keyspace cannot {@link #purge} the key.
   */
  default OptionalInt purgeable(KeyName key) {
    return OptionalInt.empty();
  }

  /**
   * Removes all elements of a {@link #purgeable} key but these. The cost depends only on the elements that stay.
   *
   * @param maxBytes that it may write for them
   * @return false if nothing was removed
   */
  default boolean purge(KeyName key, Stream<KeyElement> kept, long maxBytes) {
    return false;
  }

  /** @param count about how many elements to return */
  Page<KeyElement> elements(KeyName key, long cursor, int count);

  /**
   * The elements of a sorted set, a list or a stream. They are read while the stream is used, which ends before the
   * next write.
   *
   * @param to the position behind the last element. A descending stream begins there
   * @param skipped how many elements to leave out at the beginning
   */
  Stream<KeyElement> between(KeyName key, SortPosition from, SortPosition to, boolean isDescending, long skipped);

  /** @param from an ascending stream begins at this position, and a descending one before it */
  default Stream<KeyElement> inOrder(KeyName key, SortPosition from, boolean isDescending, long skipped) {
    return between(key, isDescending ? SortPosition.FIRST : from, isDescending ? from : SortPosition.END, isDescending,
        skipped);
  }

  /** The number of elements of a sorted set, a list or a stream from one position to before a later one. */
  int countBetween(KeyName key, SortPosition from, SortPosition to);

  /**
   * The element with a rank below {@link #count}. Fields and members of a set have their ranks in any one order. Empty
   * after a guess, or if the keyspace reads at a weak level and the element is gone.
   */
  Optional<KeyElement> at(KeyName key, int rank);

  /** Passes on the items of a list that have a value. The others are not read. The consumer does not write. */
  void search(KeyName key, Search search, Consumer<KeyElement> found);

  /**
   * The names of the fields of a hash that expire at this time or earlier.
   *
   * @param maxCount it returns fewer if the names are long
   */
  List<Bytes> expired(KeyName key, long nowMillis, int maxCount);

  /** The number of all such fields. It does not read them. */
  int countExpired(KeyName key, long nowMillis);

  /** Whether an element may have concurrent values. The removal of an expired one then uncovers a live one. */
  default boolean mayHaveSiblings(KeyName key) {
    return false;
  }

  /** A name for a new item of a list, between those of two neighbours. */
  Bytes nameBetween(KeyName key, Bytes left, Bytes right);

  /** A name for a new item at one end of a list, which may be empty. */
  Bytes nameAtEnd(KeyName key, boolean isRight);

  /** A number for a new field, above those of all other fields of the hash. */
  long nextNumber(KeyName key);

  /**
   * Adds an entry to a stream, so that it can be {@linkplain #trim trimmed}. Its name is before
   * {@link StreamEntry#NAMES_END}, and above those of all entries that were appended since the key was created. It is
   * never put again.
   */
  void append(KeyName key, KeyElement entry);

  /**
   * Removes the first entries of a stream by one write. If the first one was appended, all must have been.
   *
   * @param count of the entries from the first name to the last one, both included
   * @return false if nothing was removed, because the store has got the first entry in another way
   */
  boolean trim(KeyName key, Bytes first, Bytes last, int count);
}
