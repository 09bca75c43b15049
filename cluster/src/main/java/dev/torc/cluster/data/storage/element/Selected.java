package dev.torc.cluster.data.storage.element;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Which elements of a collection a read returns with the record of the key. */
public sealed interface Selected {
  Selected NONE = new Ids(List.of());

  /**
   * The elements with these ids.
   *
   * @param ids ascending, none twice
   */
  record Ids(List<Bytes> ids) implements Selected {
    public Ids {
      ids = List.copyOf(ids);
      for (int i = 1; i < ids.size(); i++) {
        if (ids.get(i - 1).compareTo(ids.get(i)) >= 0) {
          throw new IllegalArgumentException("an id is out of order");
        }
      }
    }
  }

  /**
   * The elements of a type in the order of their places ({@link Key#place}), about {@code limit} of them, or fewer if
   * they are large. Elements with the same place are always on one page. Deleted elements are on it as well, so that
   * the pages of two replicas can be merged, up to where the first of them ends. Only those are left out that the
   * record of the key covers, because it says itself that they are deleted.
   *
   * @param since only for a {@link dev.torc.cluster.data.storage.StoreStep.Look}, which otherwise lists the live
   *   elements. If present, it lists those that were written or removed after this version
   */
  record Page(ValueType type, int fromPlace, int limit, Optional<VersionVector> since) implements Selected {
    /** A store ends a page before the next element if its elements have more bytes. */
    public static final long MAX_BYTES = Outlines.PIECE_BYTES;

    public Page {
      if (type == ValueType.STRING || fromPlace < 0 || fromPlace > Key.LAST_PLACE || limit < 1) {
        throw new IllegalArgumentException(limit + " elements of " + type + " from place " + fromPlace);
      }
    }

    public Page(ValueType type, int fromPlace, int limit) {
      this(type, fromPlace, limit, Optional.empty());
    }

    public boolean includes(Bytes id) {
      return id.array()[0] == type.ordinal() && Key.place(id) >= fromPlace;
    }
  }

  /**
   * Some of the elements in the order of their collection ({@link Element#order}), and how many there are. The answer
   * contains a {@link Survey}. It leaves out the elements in {@code apart}, whose records the answer contains instead.
   * For a hash, a {@link dev.torc.cluster.data.storage.StoreStep.Look} lists the fields that expire, in the order of
   * {@link #orderOfField}.
   *
   * @param from the order of the first element, included; empty for the begin of the collection
   * @param to the order behind the last element; empty for the end of the collection
   * @param isReversed whether the first elements are those at the end
   * @param skipped how many elements are passed before the first one of the answer
   * @param limit the greatest number of elements; 0 to count them
   * @param apart ids, ascending, none twice
   * @param isByPlace whether it has the fields of a hash or the members of a set, in the order of {@link #orderByPlace}
   * @param valueHash if present, only elements that {@linkplain #matches match} it are listed. The others count as
   *   passed
   */
  record Range(ValueType type, Optional<Bytes> from, Optional<Bytes> to, boolean isReversed, long skipped, int limit,
      List<Bytes> apart, boolean isByPlace, OptionalLong valueHash) implements Selected {
    private static final int PLACE_BYTES = 3;

    public Range {
      apart = new Ids(apart).ids();
      if (type == ValueType.STRING || skipped < 0 || limit < 0) {
        throw new IllegalArgumentException(limit + " elements of " + type + " behind " + skipped);
      }
      if (type == ValueType.SET && !isByPlace && (from.isPresent() || to.isPresent() || skipped > 0 || limit > 0)) {
        throw new IllegalArgumentException("a " + type.word() + " has no order");
      }
      if ((isByPlace && isOrdered(type)) || (valueHash.isPresent() && (skipped > 0 || limit == 0))) {
        throw new IllegalArgumentException("a " + type.word() + " by place, or a search that skips or counts");
      }
    }

    public Range(ValueType type, Optional<Bytes> from, Optional<Bytes> to, boolean isReversed, long skipped, int limit,
        List<Bytes> apart) {
      this(type, from, to, isReversed, skipped, limit, apart, false, OptionalLong.empty());
    }

    /** How many elements lie between two orders of the store. It has fields and members of sets by their places. */
    public static Range between(ValueType type, Optional<Bytes> from, Optional<Bytes> to) {
      return new Range(type, from, to, false, 0, 0, List.of(), !isOrdered(type), OptionalLong.empty());
    }

    /** Where a field or a member of a set is in a range by place. */
    public static Bytes orderByPlace(Bytes id) {
      int place = Key.place(id);
      var order = new byte[PLACE_BYTES + id.size() - 1];
      order[0] = (byte) (place >>> 16);
      order[1] = (byte) (place >>> 8);
      order[2] = (byte) place;
      System.arraycopy(id.array(), 1, order, PLACE_BYTES, id.size() - 1);
      return Bytes.of(order);
    }

    /** The size of a value, and 32 bits of its hash. Stores keep this number. */
    public static long hashOf(Bytes value) {
      return (long) value.size() << Integer.SIZE | Xxh3.hash(value) >>> Integer.SIZE;
    }

    /** The size of the values with this {@linkplain #hashOf hash}. */
    public static int sizeOf(long valueHash) {
      return (int) (valueHash >>> Integer.SIZE);
    }

    /** Whether a live element may have the value that is sought. Of an omitted value, only the size is compared. */
    public boolean matches(Element element, VersionVector deleted) {
      if (valueHash.isEmpty()) {
        return true;
      }
      var value = element.live(deleted, 0).orElseThrow().content().payload();
      return value.size() == sizeOf(valueHash.getAsLong())
          && (!(value instanceof Bytes held) || hashOf(held) == valueHash.getAsLong());
    }

    /** Whether it has the fields that expire. */
    public boolean isOfExpiries() {
      return type == ValueType.HASH && !isByPlace;
    }

    /** How many fields of a hash expire at this time or earlier. */
    public static Range countOfExpired(long atMillis) {
      return new Range(ValueType.HASH, Optional.empty(), Optional.of(BigEndian.of(atMillis + 1)), false, 0, 0,
          List.of());
    }

    /** Whether it is a {@link #countOfExpired}. */
    public boolean countsExpired() {
      return isOfExpiries() && limit == 0 && from.isEmpty() && to.isPresent() && !isReversed && apart.isEmpty();
    }

    /** How many elements a collection has. */
    public static Range count(ValueType type) {
      return new Range(type, Optional.empty(), Optional.empty(), false, 0, 0, List.of());
    }

    /** Where a field that expires is in a range of its hash. */
    public static Bytes orderOfField(long expiresAtMillis, Bytes name) {
      var order = new byte[Long.BYTES + name.size()];
      BigEndian.put(expiresAtMillis, order, 0);
      System.arraycopy(name.array(), 0, order, Long.BYTES, name.size());
      return Bytes.of(order);
    }

    /** Where an element with this value is; empty for a field that does not expire. */
    public Optional<Bytes> order(Bytes name, Content value) {
      if (!isOfExpiries()) {
        return Optional
            .of(isByPlace ? orderByPlace(Element.id(type, name)) : Element.order(type, name, value.payload()));
      }
      return value.expiresAtMillis() == Content.NEVER
          ? Optional.empty()
          : Optional.of(orderOfField(value.expiresAtMillis(), name));
    }

    public static boolean isOrdered(ValueType type) {
      return type == ValueType.SORTED_SET || type == ValueType.LIST || type == ValueType.STREAM;
    }

    /** Whether it counts all elements of the collection. */
    public boolean isWhole() {
      return limit == 0 && from.isEmpty() && to.isEmpty();
    }

    /** Whether a list alone is no answer, because it depends on all elements before it. */
    public boolean needsSum() {
      return limit == 0 || skipped > 0;
    }

    /** Whether an element with this order is in the range. */
    public boolean includes(Bytes order) {
      return (from.isEmpty() || from.get().compareTo(order) <= 0) && (to.isEmpty() || to.get().compareTo(order) > 0);
    }

    /** The same with another limit. */
    public Range atMost(int elements) {
      return page(skipped, elements, apart);
    }

    /** Another page between the same orders. */
    public Range page(long newSkipped, int newLimit, List<Bytes> newApart) {
      return new Range(type, from, to, isReversed, newSkipped, newLimit, newApart, isByPlace, valueHash);
    }

    /** The first elements between the same orders that may have this value. */
    public Range matching(Bytes value, int elements) {
      return new Range(type, from, to, isReversed, 0, elements, apart, isByPlace, OptionalLong.of(hashOf(value)));
    }

    /** The rest of the range behind a page that has more behind it. */
    public Range behind(Survey page) {
      return new Range(type, isReversed ? from : page.next(), isReversed ? page.next() : to, isReversed,
          Math.max(0, skipped - page.count()), limit, apart, isByPlace, valueHash);
    }
  }

  /** The elements up to a place. */
  static List<Element> upTo(int lastPlace, List<Element> elements) {
    return lastPlace == Key.LAST_PLACE
        ? elements
        : elements.stream().filter(element -> Key.place(element.id()) <= lastPlace).toList();
  }
}
