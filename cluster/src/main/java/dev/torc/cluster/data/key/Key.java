package dev.torc.cluster.data.key;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.ByteWriter.Writable;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.command.KeyspaceCommand;
import java.util.Arrays;

/**
 * A key with its place, or an element of the collection that a key names. Replicas keep keys ordered by slot, then by
 * position, then by database and bytes. The position is a hash. So the keys of a slot are spread evenly over its range,
 * and the cursor of a scan has a fixed size whatever the keys are.
 *
 * <p>
 * Slot and position do not depend on the database. So keys with the same name have the same replicas in all databases.
 *
 * <p>
 * Whatever handles records handles elements as well, because an element is a key of another database. It is in the slot
 * of its collection. The elements of a collection are next to each other, in the order of a hash of their names.
 *
 * @param bytes the name of the key; for an element the name of its collection, the id of the element, and the length of
 *   that name
 * @param position 48 bits
 * @param database clients see those below {@link #DATABASES}. Those from {@link #ELEMENTS} on have elements, and the
 *   others records of Torc's own
 */
public record Key(Bytes bytes, int slot, long position, int database) implements Comparable<Key>, Writable {
  /** How many databases clients can select. */
  public static final int DATABASES = KeyspaceCommand.DATABASES;
  /** The greatest number of a database that can be stored and sent. */
  public static final int LAST_DATABASE = 255;
  /** The elements of the collections in database 0. Those of the next databases follow. */
  public static final int ELEMENTS = 128;
  private static final int POSITION_BITS = 48;
  /** So many bits of an element's position tell it apart from others of its collection. */
  private static final int ELEMENT_BITS = 24;
  /** The greatest place of an element in its collection. */
  public static final int LAST_PLACE = (1 << ELEMENT_BITS) - 1;
  /** The size of the length at the end of an element's bytes. */
  private static final int LENGTH_BYTES = 4;
  /** The greatest position. */
  public static final long LAST_POSITION = (1L << POSITION_BITS) - 1;

  /** A key in database 0. */
  public static Key of(Bytes bytes) {
    return of(0, bytes);
  }

  /** @throws IllegalArgumentException if the bytes are no element, and the database is one of elements */
  public static Key of(int database, Bytes bytes) {
    return isOfElements(database)
        ? collection(database, bytes).element(id(bytes))
        : new Key(bytes, Slot.of(bytes), position(bytes), database);
  }

  /** Whether the database holds elements. */
  public static boolean isOfElements(int database) {
    return database >= ELEMENTS && database < ELEMENTS + DATABASES;
  }

  /** The key of an element of this collection. */
  public Key element(Bytes id) {
    int length = bytes.size();
    var joined = Arrays.copyOf(bytes.array(), length + id.size() + LENGTH_BYTES);
    System.arraycopy(id.array(), 0, joined, length, id.size());
    BigEndian.put(length, joined, joined.length - LENGTH_BYTES);
    return new Key(Bytes.of(joined), slot, firstElement() + place(id), ELEMENTS + database);
  }

  /** The position from which on the elements of this collection are. */
  public long firstElement() {
    return position & ~(long) LAST_PLACE;
  }

  public boolean isElement() { return isOfElements(database); }

  /** The name whose policy applies. A prefix may also match the id that follows it in the bytes of an element. */
  public Bytes name() {
    return isElement() ? bytes.slice(0, nameLength(bytes)) : bytes;
  }

  /** The key whose element this is. */
  public Key collection() {
    return collection(database, bytes);
  }

  /** Whether this is an element of the collection. */
  public boolean isElementOf(Key collection) {
    int length = collection.bytes.size();
    return slot == collection.slot && firstElement() == collection.firstElement()
        && database == ELEMENTS + collection.database && nameLength(bytes) == length
        && Arrays.equals(bytes.array(), 0, length, collection.bytes.array(), 0, length);
  }

  /** The place of this element in its collection. */
  public int place() {
    return (int) position & LAST_PLACE;
  }

  /** The id of this element in its collection. */
  public Bytes elementId() {
    return id(bytes);
  }

  /** The place of an element in its collection, up to {@link #LAST_PLACE}. Two elements can have the same one. */
  public static int place(Bytes id) {
    return (int) position(id) & LAST_PLACE;
  }

  private static Key collection(int database, Bytes element) {
    return of(database - ELEMENTS, Bytes.of(Arrays.copyOf(element.array(), nameLength(element))));
  }

  private static Bytes id(Bytes element) {
    return Bytes.of(Arrays.copyOfRange(element.array(), nameLength(element), element.size() - LENGTH_BYTES));
  }

  private static int nameLength(Bytes element) {
    long length = 0;
    for (int i = Math.max(0, element.size() - LENGTH_BYTES); i < element.size(); i++) {
      length = length << 8 | element.array()[i] & 0xff;
    }
    if (length >= element.size() - LENGTH_BYTES) {
      throw new IllegalArgumentException("an element of " + element.size() + " bytes in a key of " + length);
    }
    return (int) length;
  }

  @Override
  public int compareTo(Key other) {
    int order = Integer.compare(slot, other.slot);
    if (order == 0) {
      order = Long.compare(position, other.position);
    }
    if (order == 0) {
      order = Integer.compare(database, other.database);
    }
    return order != 0 ? order : bytes.compareTo(other.bytes);
  }

  /** Elements with the same name differ only in the upper bits of their positions. So these count for all bits. */
  @Override
  public int hashCode() {
    return (int) (position ^ position >>> ELEMENT_BITS);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key that && position == that.position && database == that.database
        && bytes.equals(that.bytes);
  }

  /** The upper 48 bits of FNV-1a over the bytes, after the finalizer of MurmurHash3. */
  private static long position(Bytes bytes) {
    return hash(bytes) >>> 64 - POSITION_BITS;
  }

  /** FNV-1a with a final mix. */
  public static long hash(Bytes bytes) {
    long hash = 0xcbf29ce484222325L;
    for (byte b : bytes.array()) {
      hash = (hash ^ b & 0xff) * 0x100000001b3L;
    }
    return Murmur3.mix(hash);
  }

  /** Its length with the number of its database above the first 31 bits, then its bytes. */
  @Override
  public void write(ByteWriter out) {
    out.varint((long) database << Integer.SIZE - 1 | bytes.size()).raw(bytes.array(), 0, bytes.size());
  }

  public static Key read(ByteReader in) {
    long head = in.varint();
    long database = head >>> Integer.SIZE - 1;
    if (database > LAST_DATABASE) {
      throw new MalformedException("a key in database " + database);
    }
    try {
      return of((int) database, in.raw((int) head & Integer.MAX_VALUE));
    } catch (IllegalArgumentException noElement) {
      throw new MalformedException(noElement.getMessage());
    }
  }
}
