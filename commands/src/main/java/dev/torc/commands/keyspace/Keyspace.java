package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys of all databases, as one command after another sees them. Each write is visible to the next call.
 *
 * <p>
 * A keyspace does not hide what has expired, check types, or remove a collection that has become empty. A method may
 * throw an exception of its own, for example for a key that must be fetched first. The exception ends the command.
 */
public interface Keyspace {
  /**
   * A part of a listing. Listings are in the order of a hash, so every unsigned number is a cursor, and 0 is the first.
   * What exists during a whole listing is on one of its pages.
   *
   * @param next the cursor of the next page; 0 after the last one
   */
  record Page<T>(List<T> items, long next) {}

  Optional<Root> root(KeyName key);

  /** Keeps the elements of the key. */
  void put(KeyName key, Root root);

  /** Removes the key with its elements. */
  void remove(KeyName key);

  /** @param count about how many names to return */
  Page<Bytes> keys(int database, long cursor, int count);

  long size(int database);

  void flush(int database);

  // ---- The key of each method below is a collection that exists.

  int count(KeyName key);

  Optional<KeyElement> element(KeyName key, Bytes name);

  void putElement(KeyName key, KeyElement element);

  void removeElement(KeyName key, Bytes name);

  /** @param count about how many elements to return */
  Page<KeyElement> elements(KeyName key, long cursor, int count);

  /**
   * The elements of a sorted set or a list. They are read while the stream is used, which ends before the next write.
   *
   * @param from an ascending stream begins at this position, and a descending one before it
   * @param skipped how many elements to leave out at the beginning
   */
  Stream<KeyElement> inOrder(KeyName key, SortPosition from, boolean isDescending, long skipped);

  /** The number of elements of a sorted set or a list before this position. */
  int rank(KeyName key, SortPosition position);

  /** The names of the fields of a hash that expire at this time or earlier. */
  List<Bytes> expired(KeyName key, long nowMillis);

  /** A name for a new item of a list, between those of two neighbours. An end of the list has no neighbour. */
  Bytes nameBetween(KeyName key, Optional<Bytes> left, Optional<Bytes> right);

  /** A number for a new field, above those of all other fields of the hash. */
  long nextNumber(KeyName key);
}
