package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A cache of byte strings by key, in a ring of arrays. A new entry is written at the head and overwrites the oldest
 * ones. An entry that is found in the oldest quarter is copied to the head, so entries in use stay. Bytes of the same
 * length replace those of an entry where it is, so overwrites displace nothing.
 *
 * <p>
 * The arrays contain no references, and the garbage collector does not copy them. Cached objects would be costly for a
 * generational collector: it copies each of them twice, and soon after that they are evicted.
 */
final class HotLog {
  /**
   * Less than half of the smallest region of a collector with regions. Such a collector stores larger arrays separately
   * and wastes memory.
   */
  private static final int LARGEST_CHUNK_BYTES = 1 << 18;
  private static final int FEWEST_CHUNKS = 8;
  /** A copy leaves a gap in the ring. With a larger part, the ring would hold fewer entries. */
  private static final int PART_RENEWED = 4;
  /** Larger values are not cached. */
  static final int LARGEST_BYTES = 16 << 10;
  /** An entry begins at a multiple of this size. So its number fits in {@link #PLACE} for some hundred years. */
  private static final int UNIT = 8;
  /**
   * Size of the two lengths before an entry: that of the key, with the kind, and that of the bytes, with the database.
   */
  private static final int HEAD = 8;
  /** Above the length of the bytes, which is at most {@link #LARGEST_BYTES}. */
  private static final int DATABASE_SHIFT = 24;
  /** The index has one place for this many bytes of the ring, so a bucket is rarely full. */
  private static final int BYTES_PER_PLACE = 64;
  /** The index of a cache that holds little. */
  private static final int FIRST_PLACES = 1 << 17;
  /** The number of places in a bucket. A bucket fits in one cache line of the processor. */
  private static final int WAYS = 8;
  private static final int LINE_BYTES = 64;
  /** The most keys of one {@link #load}. */
  static final int LOADED_KEYS = 64;
  private static final int TAG_SHIFT = 52;
  private static final long TAG = (1L << Long.SIZE - TAG_SHIFT) - 1;
  private static final long PLACE = (1L << TAG_SHIFT) - 1;
  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /**
   * The index. A place holds a tag from the key's hash and the unit at which the entry begins, counted from the first
   * entry. 0 means that the place is free.
   */
  private long[] places;
  private final int allPlaces;
  private final byte[][] chunks;
  private final long[] found = new long[LOADED_KEYS];
  /** A power of two. */
  private final int chunkUnits;
  private final int chunkShift;
  private long head = 1;
  /** The first unit that the head has not overwritten. */
  private long tail;
  /** What {@link #load} has read. Without a use, the compiler would remove the reads. */
  private long loaded;

  /**
   * @param maxBytes heap that the cache uses at most, without the headers of the arrays. The index takes an eighth of
   *   it. Both are allocated when they are needed
   */
  HotLog(long maxBytes) {
    allPlaces = (int) Math.min(1 << 30, Math.max(WAYS, Long.highestOneBit(maxBytes / BYTES_PER_PLACE)));
    places = new long[Math.min(allPlaces, FIRST_PLACES)];
    long chunkBytes = Math.min(LARGEST_CHUNK_BYTES, Long.highestOneBit(maxBytes / FEWEST_CHUNKS));
    chunkUnits = (int) (chunkBytes / UNIT);
    chunkShift = Integer.numberOfTrailingZeros(chunkUnits);
    chunks = new byte[chunkUnits == 0 ? 0 : (int) ((maxBytes - (long) Long.BYTES * allPlaces) / chunkBytes)][];
  }

  /** Whether nothing was ever put. Then a caller can save a look into the index. */
  boolean isUnused() {
    return head == 1;
  }

  /** Null if the entry is not cached. The reader is valid only until the next call. */
  ByteReader find(int kind, Key key) {
    int index = indexOf(kind, key);
    if (index < 0) {
      return null;
    }
    long place = places[index] & PLACE;
    if (isOld(place)) {
      place = renew(place);
      places[index] = places[index] & ~PLACE | place;
    }
    var chunk = chunk(place);
    int from = offset(place);
    int bytesFrom = from + HEAD + keyBytes(chunk, from);
    return new ByteReader(chunk, bytesFrom, bytesFrom + valueBytes(chunk, from));
  }

  /**
   * Brings the entries of these keys into the processor's cache. A single {@link #find} waits for the memory twice.
   * Here no read depends on the one before, so the processor waits for many of them at once.
   */
  void load(int kind, Key[] keys, int count) {
    long sum = loaded;
    for (int i = 0; i < count; i++) {
      int bucket = bucket(kind, keys[i]);
      sum += places[bucket] + places[bucket + WAYS - 1];
    }
    for (int i = 0; i < count; i++) {
      found[i] = tagged(kind, keys[i]);
    }
    for (int i = 0; i < count; i++) {
      if (isThere(found[i])) {
        var chunk = chunk(found[i] & PLACE);
        int from = offset(found[i] & PLACE);
        sum += chunk[from] + chunk[from + LINE_BYTES & chunk.length - 1]
            + chunk[from + 2 * LINE_BYTES & chunk.length - 1];
      }
    }
    loaded = sum;
  }

  /** A place with the tag of the key; 0 if there is none. */
  private long tagged(int kind, Key key) {
    int bucket = bucket(kind, key);
    long tag = tag(key);
    long tagged = 0;
    for (int i = bucket; i < bucket + WAYS; i++) {
      tagged = places[i] >>> TAG_SHIFT == tag && places[i] != 0 ? places[i] : tagged;
    }
    return tagged;
  }

  void put(int kind, Key key, byte[] bytes) {
    int length = HEAD + key.bytes().size() + bytes.length;
    if (length > Math.min(LARGEST_BYTES, chunkUnits * UNIT / 2)) {
      remove(kind, key);
      return;
    }
    if (places.length < allPlaces && head > FIRST_PLACES * BYTES_PER_PLACE / UNIT) {
      enlargeIndex();
    }
    int index = indexOf(kind, key);
    if (index >= 0 && replace(places[index] & PLACE, bytes)) {
      return;
    }
    long place = room(length);
    var chunk = chunk(place);
    int from = offset(place);
    INT.set(chunk, from, kind << Integer.SIZE - 1 | key.bytes().size());
    INT.set(chunk, from + Integer.BYTES, key.database() << DATABASE_SHIFT | bytes.length);
    System.arraycopy(key.bytes().array(), 0, chunk, from + HEAD, key.bytes().size());
    System.arraycopy(bytes, 0, chunk, from + HEAD + key.bytes().size(), bytes.length);
    places[index < 0 ? oldest(bucket(kind, key)) : index] = tag(key) << TAG_SHIFT | place;
  }

  /** Happens once, while the entries are few. */
  private void enlargeIndex() {
    var small = places;
    places = new long[allPlaces];
    for (long tagged : small) {
      if (isThere(tagged)) {
        long place = tagged & PLACE;
        int kind = (int) INT.get(chunk(place), offset(place)) >>> Integer.SIZE - 1;
        places[oldest(bucket(kind, keyAt(place)))] = tagged;
      }
    }
  }

  void remove(int kind, Key key) {
    int index = indexOf(kind, key);
    if (index >= 0) {
      places[index] = 0;
    }
  }

  /** Removes all entries of the slot, of both kinds. */
  void removeSlot(int slot) {
    for (int i = 0; i < places.length; i++) {
      if (isThere(places[i]) && keyAt(places[i] & PLACE).slot() == slot) {
        places[i] = 0;
      }
    }
  }

  void clear() {
    Arrays.fill(places, 0);
  }

  /** The heap that the cache uses now. */
  long bytes() {
    long bytes = (long) Long.BYTES * places.length;
    for (var chunk : chunks) {
      bytes += chunk == null ? 0 : chunk.length;
    }
    return bytes;
  }

  private int indexOf(int kind, Key key) {
    int bucket = bucket(kind, key);
    long tag = tag(key);
    for (int i = bucket; i < bucket + WAYS; i++) {
      if (places[i] >>> TAG_SHIFT == tag && isThere(places[i]) && isAt(places[i] & PLACE, kind, key)) {
        return i;
      }
    }
    return -1;
  }

  private int bucket(int kind, Key key) {
    return (key.hashCode() ^ kind) * WAYS & places.length - 1;
  }

  /** Bits of the hash that do not select the bucket. Elements of one collection differ only in the lower 24 bits. */
  private static long tag(Key key) {
    return (key.position() >>> 36 ^ key.position() >>> 12) & TAG;
  }

  /** The place with the oldest entry in the bucket, which is replaced next. */
  private int oldest(int bucket) {
    int oldest = bucket;
    for (int i = bucket + 1; i < bucket + WAYS; i++) {
      if ((places[i] & PLACE) < (places[oldest] & PLACE)) {
        oldest = i;
      }
    }
    return oldest;
  }

  private boolean isThere(long tagged) {
    return tagged != 0 && (tagged & PLACE) >= tail;
  }

  private boolean isAt(long place, int kind, Key key) {
    var chunk = chunk(place);
    int from = offset(place);
    int size = key.bytes().size();
    return (int) INT.get(chunk, from) == (kind << Integer.SIZE - 1 | size) && database(chunk, from) == key.database()
        && Arrays.equals(chunk, from + HEAD, from + HEAD + size, key.bytes().array(), 0, size);
  }

  private Key keyAt(long place) {
    var chunk = chunk(place);
    int from = offset(place);
    int bytesFrom = from + HEAD;
    return Key.of(database(chunk, from),
        Bytes.of(Arrays.copyOfRange(chunk, bytesFrom, bytesFrom + keyBytes(chunk, from))));
  }

  private static int keyBytes(byte[] chunk, int from) {
    return (int) INT.get(chunk, from) & Integer.MAX_VALUE;
  }

  private static int valueBytes(byte[] chunk, int from) {
    return (int) INT.get(chunk, from + Integer.BYTES) & (1 << DATABASE_SHIFT) - 1;
  }

  private static int database(byte[] chunk, int from) {
    return (int) INT.get(chunk, from + Integer.BYTES) >>> DATABASE_SHIFT;
  }

  /** Whether the entry is in the oldest quarter of the ring. */
  private boolean isOld(long place) {
    return place < head - (long) (chunks.length - chunks.length / PART_RENEWED - 1) * chunkUnits;
  }

  /** False if the entry does not take the bytes, because they have another length or it is overwritten soon. */
  private boolean replace(long place, byte[] bytes) {
    var chunk = chunk(place);
    int from = offset(place);
    if (isOld(place) || valueBytes(chunk, from) != bytes.length) {
      return false;
    }
    System.arraycopy(bytes, 0, chunk, from + HEAD + keyBytes(chunk, from), bytes.length);
    return true;
  }

  /** Copies an entry to the head. The head may overwrite the entry itself, so the copy is one call. */
  private long renew(long place) {
    var from = chunk(place);
    int offset = offset(place);
    int length = HEAD + keyBytes(from, offset) + valueBytes(from, offset);
    long renewed = room(length);
    System.arraycopy(from, offset, chunk(renewed), offset(renewed), length);
    return renewed;
  }

  /** Reserves space at the head. */
  private long room(int length) {
    int units = (length + UNIT - 1) / UNIT;
    if (head % chunkUnits + units > chunkUnits) {
      head = (head / chunkUnits + 1) * chunkUnits;
    }
    int number = (int) (head / chunkUnits % chunks.length);
    if (chunks[number] == null) {
      chunks[number] = new byte[chunkUnits * UNIT];
    }
    long place = head;
    head += units;
    tail = (head / chunkUnits - chunks.length + 1) * chunkUnits;
    return place;
  }

  private byte[] chunk(long place) {
    return chunks[(int) ((place >>> chunkShift) % chunks.length)];
  }

  private int offset(long place) {
    return ((int) place & chunkUnits - 1) * UNIT;
  }
}
