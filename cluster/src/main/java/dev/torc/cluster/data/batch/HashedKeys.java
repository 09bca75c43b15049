package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Xxh3;
import java.util.Arrays;

/**
 * A set of 64-bit hashes of keys in one array. Other threads may search it while one thread adds to it. They find all
 * that was added before they last synchronized with that thread.
 */
public final class HashedKeys {
  private final long[] table;
  private int size;

  public HashedKeys() {
    this(1 << 10);
  }

  private HashedKeys(int places) {
    table = new long[places];
  }

  public static long hash(Key key) {
    return Xxh3.hash(key.bytes()) + 2L * key.database();
  }

  public boolean contains(long hash) {
    return table[place(hash | 1)] == (hash | 1);
  }

  /** This set with the hash, or a larger one in its place. */
  public HashedKeys with(long hash) {
    if (3L * size > 2L * table.length) {
      var larger = new HashedKeys(2 * table.length);
      Arrays.stream(table).filter(known -> known != 0).forEach(larger::put);
      return larger.with(hash);
    }
    put(hash | 1);
    return this;
  }

  private void put(long odd) {
    int place = place(odd);
    size += table[place] == 0 ? 1 : 0;
    table[place] = odd;
  }

  private int place(long odd) {
    int place = (int) (odd >>> 1) & (table.length - 1);
    while (table[place] != 0 && table[place] != odd) {
      place = (place + 1) & (table.length - 1);
    }
    return place;
  }
}
