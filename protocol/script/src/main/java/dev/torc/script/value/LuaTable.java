package dev.torc.script.value;

import java.util.Arrays;

/**
 * A table, laid out as in the C implementation: an array for the keys 1 to n, and a hash part in which colliding keys
 * are chained through free places. Sizes and places are the same too. So {@code pairs} and {@code #} give the same
 * results as in Redis, also where the language leaves them open.
 *
 * <p>
 * The value of a removed key is nil, and the key stays until the table grows. So a script may remove keys while it
 * iterates.
 */
public final class LuaTable extends Identified {
  private static final Object[] NOTHING = {};
  private static final int[] NO_LINKS = {};
  private static final int END = -1;
  private static final int MAX_BITS = 26;
  private static final int OVERHEAD = 72;
  /** A reference and a number. */
  private static final int ARRAY_SLOT = 20;
  /** A key and a value with a number each, and the link. */
  private static final int HASH_SLOT = 44;
  /** Less work is a part of the instruction that causes it. */
  private static final int MIN_COUNTED_BYTES = 512;

  /** Null for a table of a library. */
  private final Memory memory;
  private Object[] array = NOTHING;
  private Object[] keys = NOTHING;
  private Object[] values = NOTHING;
  private int[] links = NO_LINKS;
  /** All places from here on are in use. */
  private int firstUsed;
  private LuaTable metatable;
  private boolean readOnly;

  public LuaTable(Memory memory, int arraySize, int hashSize) {
    super(memory);
    this.memory = memory;
    memory.charge(OVERHEAD);
    growArray(arraySize);
    makeHash(hashSize);
  }

  public LuaTable(Memory memory) {
    this(memory, 0, 0);
  }

  private LuaTable(String name, int size) {
    super(name);
    this.memory = null;
    makeHash(size);
  }

  /** An empty table of a library. It is filled, then made read-only, then shared by all runs. */
  public static LuaTable ofLibrary(String name, int size) {
    return new LuaTable(name, size);
  }

  /** A copy of a shared table, which belongs to a run. */
  public LuaTable copy(Memory owner) {
    var copy = new LuaTable(owner);
    owner.charge((long) array.length * ARRAY_SLOT + (long) keys.length * HASH_SLOT);
    copy.array = array.clone();
    copy.keys = keys.clone();
    copy.values = values.clone();
    copy.links = links.clone();
    copy.firstUsed = firstUsed;
    copy.metatable = metatable;
    return copy;
  }

  public LuaTable metatable() {
    return metatable;
  }

  public void setMetatable(LuaTable value) { metatable = value; }

  public boolean isReadOnly() { return readOnly; }

  public LuaTable makeReadOnly() {
    readOnly = true;
    return this;
  }

  /** Whether an assignment needs no further checks. */
  public boolean isPlain() {
    return metatable == null && !readOnly;
  }

  /** A search or a resize can pass over the whole table. So it counts towards the time of the run. */
  private void onWork(long bytes) {
    if (bytes >= MIN_COUNTED_BYTES && memory != null) {
      memory.onWork(bytes);
    }
  }

  // ---- reading

  public Object get(Object key) {
    if (key instanceof LuaString string) {
      return get(string);
    }
    if (key instanceof Double number) {
      int index = (int) (double) number;
      if (index == number) {
        return get(index);
      }
    }
    int place = find(key);
    return place < 0 ? null : values[place];
  }

  public Object get(LuaString key) {
    int place = find(key);
    return place < 0 ? null : values[place];
  }

  public Object get(int index) {
    int at = index - 1;
    if (at >= 0 && at < array.length) {
      return array[at];
    }
    int place = find(index);
    return place < 0 ? null : values[place];
  }

  private int find(LuaString key) {
    if (keys.length == 0) {
      return END;
    }
    int place = key.hashCode() & keys.length - 1;
    long visited = 1;
    for (; place != END && !key.equals(keys[place]); visited++) {
      place = links[place];
    }
    onWork(visited * (HASH_SLOT + key.size()));
    return place;
  }

  private int find(double key) {
    if (keys.length == 0) {
      return END;
    }
    int place = place(key);
    long visited = 1;
    for (; place != END && !(keys[place] instanceof Double found && found == key); visited++) {
      place = links[place];
    }
    onWork(visited * HASH_SLOT);
    return place;
  }

  /** The place of the key in the hash part, or {@link #END}. */
  private int find(Object key) {
    if (key instanceof LuaString string) {
      return find(string);
    }
    if (key instanceof Double number) {
      return find((double) number);
    }
    if (key == null || keys.length == 0) {
      return END;
    }
    int place = place(key);
    long visited = 1;
    for (; place != END && !key.equals(keys[place]); visited++) {
      place = links[place];
    }
    onWork(visited * HASH_SLOT);
    return place;
  }

  // ---- main places of keys

  private int place(double key) {
    if (key == 0) {
      return 0;
    }
    long bits = Double.doubleToRawLongBits(key);
    return remainder((int) bits + (int) (bits >>> 32));
  }

  private int remainder(int hash) {
    return Integer.remainderUnsigned(hash, keys.length - 1 | 1);
  }

  private int place(Object key) {
    return switch (key) {
      case LuaString string -> string.hashCode() & keys.length - 1;
      case Double number -> place((double) number);
      case Boolean truth -> (truth ? 1 : 0) & keys.length - 1;
      case Identified value -> remainder(value.addressHash());
      default -> 0;
    };
  }

  // ---- writing

  /** @param key neither null nor NaN */
  public void put(Object key, Object value) {
    if (key instanceof Double number) {
      int index = (int) (double) number;
      if (index == number) {
        put(index, value);
        return;
      }
    }
    int place = find(key);
    if (place < 0) {
      place = insert(key); // It may replace the array of the values.
    }
    values[place] = value;
  }

  public void put(int index, Object value) {
    int at = index - 1;
    if (at >= 0 && at < array.length) {
      array[at] = value;
      return;
    }
    int place = find((double) index);
    if (place >= 0) {
      values[place] = value;
      return;
    }
    Double key = (double) index;
    place = insertOrGrow(key);
    if (place >= 0) {
      values[place] = value;
    } else {
      put(index, value);
    }
  }

  private int insert(Object key) {
    int place = insertOrGrow(key);
    while (place < 0) {
      place = insertOrGrow(key);
    }
    return place;
  }

  /** The place for a new key. {@link #END} if the table had to grow, and the key may now belong to the array. */
  private int insertOrGrow(Object key) {
    if (keys.length == 0) {
      grow(key);
      return END;
    }
    int main = place(key);
    if (values[main] == null) {
      keys[main] = key;
      return main;
    }
    int free = freePlace();
    if (free < 0) {
      grow(key);
      return END;
    }
    int other = place(keys[main]);
    if (other == main) {
      links[free] = links[main];
      links[main] = free;
      keys[free] = key;
      return free;
    }
    // The key in this place belongs to the chain of another place. It moves to the free place.
    long visited = 1;
    for (; links[other] != main; visited++) {
      other = links[other];
    }
    onWork(visited * HASH_SLOT);
    links[other] = free;
    keys[free] = keys[main];
    values[free] = values[main];
    links[free] = links[main];
    links[main] = END;
    values[main] = null;
    keys[main] = key;
    return main;
  }

  private int freePlace() {
    while (firstUsed > 0) {
      if (keys[--firstUsed] == null) {
        return firstUsed;
      }
    }
    return END;
  }

  // ---- growing

  private void growArray(int size) {
    if (size > array.length) {
      memory.charge((long) (size - array.length) * ARRAY_SLOT);
      array = Arrays.copyOf(array, size);
    }
  }

  private void makeHash(int size) {
    int places = size == 0 ? 0 : Integer.highestOneBit(size * 2 - 1);
    if (memory != null) {
      memory.charge((long) (places - keys.length) * HASH_SLOT);
    }
    keys = places == 0 ? NOTHING : new Object[places];
    values = places == 0 ? NOTHING : new Object[places];
    links = places == 0 ? NO_LINKS : new int[places];
    Arrays.fill(links, END);
    firstUsed = places;
  }

  /** Makes room for the keys 1 to {@code size} in the array. */
  public void reserve(int size) {
    if (size > array.length) {
      resize(size, keys.length);
    }
  }

  /** Gives each part the best size for all present keys and a new one. */
  private void grow(Object newKey) {
    int[] counts = new int[MAX_BITS + 1];
    int whole = countArray(counts);
    int total = whole + 1;
    for (int i = 0; i < keys.length; i++) {
      if (values[i] != null) {
        whole += count(keys[i], counts);
        total++;
      }
    }
    whole += count(newKey, counts);
    int size = 0;
    int inArray = 0;
    int smaller = 0;
    for (int bit = 0, power = 1; bit <= MAX_BITS && power / 2 < whole; bit++, power *= 2) {
      smaller += counts[bit];
      if (counts[bit] > 0 && smaller > power / 2) {
        size = power;
        inArray = smaller;
      }
      if (smaller == whole) {
        break;
      }
    }
    resize(size, total - inArray);
  }

  private int countArray(int[] counts) {
    int total = 0;
    for (int i = 0; i < array.length; i++) {
      if (array[i] != null) {
        counts[ceilingOfLog2(i + 1)]++;
        total++;
      }
    }
    return total;
  }

  private static int count(Object key, int[] counts) {
    if (key instanceof Double number) {
      int index = (int) (double) number;
      if (index == number && index > 0 && index <= 1 << MAX_BITS) {
        counts[ceilingOfLog2(index)]++;
        return 1;
      }
    }
    return 0;
  }

  private static int ceilingOfLog2(int value) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(value - 1);
  }

  private void resize(int arraySize, int hashSize) {
    onWork(footprint());
    var oldArray = array;
    var oldKeys = keys;
    var oldValues = values;
    if (memory != null) {
      growArray(arraySize);
    } else if (arraySize > array.length) {
      array = Arrays.copyOf(array, arraySize);
    }
    makeHash(hashSize);
    if (arraySize < oldArray.length) {
      array = Arrays.copyOf(oldArray, arraySize);
      for (int i = arraySize; i < oldArray.length; i++) {
        if (oldArray[i] != null) {
          put(i + 1, oldArray[i]);
        }
      }
    }
    for (int i = oldKeys.length - 1; i >= 0; i--) {
      if (oldValues[i] != null) {
        put(oldKeys[i], oldValues[i]);
      }
    }
  }

  // ---- length and iteration

  /** A border: {@code n} if the value of {@code n} exists and that of {@code n + 1} does not. */
  public int length() {
    int high = array.length;
    if (high > 0 && array[high - 1] == null) {
      int low = 0;
      while (high - low > 1) {
        int middle = low + high >>> 1;
        if (array[middle - 1] == null) {
          high = middle;
        } else {
          low = middle;
        }
      }
      return low;
    }
    return keys.length == 0 ? high : lengthBeyond(high);
  }

  private int lengthBeyond(int from) {
    int low = from;
    int high = from + 1;
    while (get(high) != null) {
      low = high;
      if (high > Integer.MAX_VALUE / 2 - 1) {
        return lengthByCounting();
      }
      high *= 2;
    }
    while (high - low > 1) {
      int middle = low + high >>> 1;
      if (get(middle) == null) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return low;
  }

  private int lengthByCounting() {
    int index = 1;
    while (get(index) != null) {
      index++;
    }
    onWork((long) index * ARRAY_SLOT);
    return index - 1;
  }

  /**
   * The position of the entry that follows a position in the table's order; -1 at the end.
   *
   * @param position -1 before the first entry
   */
  public int next(int position) {
    int next = entryAfter(position);
    onWork(((next == END ? array.length + keys.length : next) - (long) position) * Integer.BYTES);
    return next;
  }

  private int entryAfter(int position) {
    for (int i = position + 1; i < array.length; i++) {
      if (array[i] != null) {
        return i;
      }
    }
    for (int i = Math.max(position + 1 - array.length, 0); i < keys.length; i++) {
      if (values[i] != null) {
        return array.length + i;
      }
    }
    return END;
  }

  /** The position of a key, present or just removed. Less than -1 if the table never had it. */
  public int position(Object key) {
    if (key == null) {
      return -1;
    }
    if (key instanceof Double number) {
      int index = (int) (double) number;
      if (index == number && index > 0 && index <= array.length) {
        return index - 1;
      }
    }
    int place = find(key);
    return place < 0 ? -2 : array.length + place;
  }

  public Object keyAt(int position) {
    return position < array.length ? (Object) (double) (position + 1) : keys[position - array.length];
  }

  public Object valueAt(int position) {
    return position < array.length ? array[position] : values[position - array.length];
  }

  // ---- memory

  @Override
  public long footprint() {
    return OVERHEAD + (long) array.length * ARRAY_SLOT + (long) keys.length * HASH_SLOT;
  }

  @Override
  protected void reach(LiveValues live) {
    live.add(metatable);
    live.addAll(array);
    live.addAll(keys);
    live.addAll(values);
  }
}
