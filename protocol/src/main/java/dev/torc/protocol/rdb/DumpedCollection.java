package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A collection in the format of an RDB file. Redis has several forms for each type, and chooses one by the size of the
 * collection. Torc reads all forms since Redis 2.6. It writes the form of large collections, which all versions read.
 */
final class DumpedCollection {
  private static final int LIST = 1;
  private static final int SET = 2;
  private static final int SORTED_SET_OF_TEXTS = 3;
  private static final int HASH = 4;
  private static final int SORTED_SET = 5;
  private static final int LIST_ZIPLIST = 10;
  private static final int SET_INTSET = 11;
  private static final int SORTED_SET_ZIPLIST = 12;
  private static final int HASH_ZIPLIST = 13;
  private static final int LIST_OF_ZIPLISTS = 14;
  private static final int HASH_LISTPACK = 16;
  private static final int SORTED_SET_LISTPACK = 17;
  private static final int LIST_OF_LISTPACKS = 18;
  private static final int SET_LISTPACK = 20;
  /** Of Valkey 9. Each field has an expiry. */
  private static final int HASH_WITH_TIMES = 22;
  /** Of Redis 7.4. Each field may have an expiry, relative to the first one. */
  private static final int HASH_WITH_EXPIRIES = 24;
  private static final int HASH_LISTPACK_WITH_EXPIRIES = 25;
  /** Of Redis 8.12. The members have expiries as the fields of a hash do. */
  private static final int SET_LISTPACK_WITH_EXPIRIES = 34;
  private static final int SET_WITH_EXPIRIES = 35;

  private static final int PLAIN_ITEM = 1;
  private static final int PACKED_ITEMS = 2;
  private static final int INFINITE = 254;
  private static final int MINUS_INFINITE = 255;
  private static final int NOT_A_NUMBER = 253;

  private DumpedCollection() {}

  /** The earliest expiry of a field; 0 if there is none. Any other needs the format of Redis 7.4. */
  static long firstExpiry(DumpPayload.Content.Elements content) {
    long first = 0;
    for (var element : content.elements()) {
      long expiry = element.expiresAtMillis();
      first = expiry != 0 && (first == 0 || expiry < first) ? expiry : first;
    }
    return first;
  }

  static void write(DumpPayload.Content.Elements content, RdbWriter out) {
    long first = firstExpiry(content);
    writeElements(content, first, writeCount(content.elements().size(), first, out.u8(form(content.type(), first))));
  }

  static int form(ValueType type, long firstExpiry) {
    return switch (type) {
      case LIST -> LIST;
      case SET -> SET;
      case SORTED_SET -> SORTED_SET;
      case HASH -> firstExpiry != 0 ? HASH_WITH_EXPIRIES : HASH;
      case STRING, SEGMENTS, STREAM, JSON ->
        throw new IllegalArgumentException("a " + type.word() + " has another form");
    };
  }

  static RdbWriter writeCount(long count, long firstExpiry, RdbWriter out) {
    return (firstExpiry == 0 ? out : out.little(firstExpiry, Long.BYTES)).size(count);
  }

  /** @param firstExpiry of the whole collection */
  static void writeElements(DumpPayload.Content.Elements content, long firstExpiry, RdbWriter out) {
    for (var element : content.elements()) {
      switch (content.type()) {
        case LIST -> out.string(element.value());
        case SET -> out.string(element.name());
        case SORTED_SET ->
          out.string(element.name()).little(Double.doubleToLongBits(StoredScore.read(element.value())), Long.BYTES);
        default -> {
          if (firstExpiry != 0) {
            out.size(element.expiresAtMillis() == 0 ? 0 : element.expiresAtMillis() - firstExpiry + 1);
          }
          out.string(element.name()).string(element.value());
        }
      }
    }
  }

  /** Empty if the form is that of no collection. */
  static Optional<ValueType> type(int form) {
    return switch (form) {
      case LIST, LIST_ZIPLIST, LIST_OF_ZIPLISTS, LIST_OF_LISTPACKS -> Optional.of(ValueType.LIST);
      case SET, SET_INTSET, SET_LISTPACK, SET_WITH_EXPIRIES, SET_LISTPACK_WITH_EXPIRIES -> Optional.of(ValueType.SET);
      case SORTED_SET, SORTED_SET_OF_TEXTS, SORTED_SET_ZIPLIST, SORTED_SET_LISTPACK ->
        Optional.of(ValueType.SORTED_SET);
      case HASH, HASH_ZIPLIST, HASH_LISTPACK, HASH_WITH_TIMES, HASH_WITH_EXPIRIES, HASH_LISTPACK_WITH_EXPIRIES ->
        Optional.of(ValueType.HASH);
      default -> HashTemplates.isForm(form) ? Optional.of(ValueType.HASH) : Optional.empty();
    };
  }

  /**
   * The elements of a payload of this form. Empty if it is no collection that Torc can hold.
   *
   * @throws RdbReader.Refused if the value cannot be decoded, or is empty, which Redis refuses as well
   */
  static Optional<DumpPayload.Content.Elements> read(int form, RdbReader in) {
    return type(form).map(type -> {
      var elements = new ArrayList<DumpedElement>();
      read(form, in, new HashTemplates(), elements::add);
      in.checkEnd();
      boolean hasRepeated = type != ValueType.LIST
          && elements.stream().map(DumpedElement::name).distinct().count() < elements.size();
      RdbReader.check(!elements.isEmpty() && !hasRepeated);
      return new DumpPayload.Content.Elements(type, elements);
    }).filter(content -> content.elements().stream().allMatch(element -> fits(content.type(), element)));
  }

  /** Torc has no members that expire. */
  static boolean fits(ValueType type, DumpedElement element) {
    return type != ValueType.SET || element.expiresAtMillis() == 0;
  }

  /** Passes on the elements of a collection while it reads them. */
  static void read(int form, RdbReader in, HashTemplates templates, Consumer<DumpedElement> out) {
    var type = type(form).orElseThrow();
    switch (form) {
      case LIST_ZIPLIST, HASH_ZIPLIST, SORTED_SET_ZIPLIST ->
        elements(type, in.packed(PackedStrings::ofZiplist)).forEach(out);
      case SET_LISTPACK, HASH_LISTPACK, SORTED_SET_LISTPACK ->
        elements(type, in.packed(PackedStrings::ofListpack)).forEach(out);
      case SET_INTSET -> elements(type, in.packed(PackedStrings::ofIntset)).forEach(out);
      case LIST_OF_ZIPLISTS, LIST_OF_LISTPACKS -> items(form == LIST_OF_LISTPACKS, in, out);
      case HASH_LISTPACK_WITH_EXPIRIES, SET_LISTPACK_WITH_EXPIRIES -> {
        in.little(Long.BYTES);
        withExpiries(type == ValueType.HASH, in.packed(PackedStrings::ofListpack)).forEach(out);
      }
      case HashTemplates.PACKED_WITH_NAMES, HashTemplates.PACKED_WITH_ID, HashTemplates.PLAIN_WITH_NAMES,
          HashTemplates.PLAIN_WITH_ID ->
        templates.read(form, in, out);
      default -> each(form, in, out);
    }
  }

  /** The items of the parts of a list. */
  private static void items(boolean hasPlainItems, RdbReader in, Consumer<DumpedElement> out) {
    for (long left = in.size(); left > 0; left--) {
      long container = hasPlainItems ? in.size() : PACKED_ITEMS;
      RdbReader.check(container == PLAIN_ITEM || container == PACKED_ITEMS);
      var items = container == PLAIN_ITEM
          ? List.of(in.string())
          : in.packed(hasPlainItems ? PackedStrings::ofListpack : PackedStrings::ofZiplist);
      elements(ValueType.LIST, items).forEach(out);
    }
  }

  /** Elements that are not packed. */
  private static void each(int form, RdbReader in, Consumer<DumpedElement> out) {
    long first = form == HASH_WITH_EXPIRIES || form == SET_WITH_EXPIRIES ? in.little(Long.BYTES) : 0;
    for (long left = in.size(); left > 0; left--) {
      out.accept(switch (form) {
        case LIST -> new DumpedElement(Bytes.EMPTY, in.string());
        case SET -> new DumpedElement(in.string(), Bytes.EMPTY);
        case HASH -> new DumpedElement(in.string(), in.string());
        case HASH_WITH_TIMES -> new DumpedElement(in.string(), in.string(), Math.max(0, in.little(Long.BYTES)));
        case HASH_WITH_EXPIRIES, SET_WITH_EXPIRIES -> {
          long after = in.size();
          yield new DumpedElement(in.string(), form == SET_WITH_EXPIRIES ? Bytes.EMPTY : in.string(),
              after == 0 ? 0 : expiry(first, after));
        }
        case SORTED_SET -> scored(in.string(), Double.longBitsToDouble(in.little(Long.BYTES)));
        case SORTED_SET_OF_TEXTS -> scored(in.string(), textOfScore(in));
        default -> throw new IllegalArgumentException("form " + form);
      });
    }
  }

  /** @param after one more than the distance from the first expiry */
  private static long expiry(long first, long after) {
    long expiry = first + after - 1;
    RdbReader.check(first >= 0 && expiry > 0);
    return expiry;
  }

  private static double textOfScore(RdbReader in) {
    int size = in.u8();
    return switch (size) {
      case NOT_A_NUMBER -> Double.NaN;
      case INFINITE -> Double.POSITIVE_INFINITY;
      case MINUS_INFINITE -> Double.NEGATIVE_INFINITY;
      default -> score(in.bytes(size));
    };
  }

  private static double score(Bytes text) {
    return Scores.parse(text).orElseThrow(RdbReader::malformed);
  }

  private static DumpedElement scored(Bytes member, double score) {
    RdbReader.check(!Double.isNaN(score));
    return new DumpedElement(member, StoredScore.of(score));
  }

  private static List<DumpedElement> elements(ValueType type, List<Bytes> strings) {
    boolean arePairs = type == ValueType.HASH || type == ValueType.SORTED_SET;
    RdbReader.check(!arePairs || strings.size() % 2 == 0);
    var elements = new ArrayList<DumpedElement>();
    for (int i = 0; i < strings.size(); i += arePairs ? 2 : 1) {
      elements.add(switch (type) {
        case LIST -> new DumpedElement(Bytes.EMPTY, strings.get(i));
        case SET -> new DumpedElement(strings.get(i), Bytes.EMPTY);
        case SORTED_SET -> scored(strings.get(i), score(strings.get(i + 1)));
        default -> new DumpedElement(strings.get(i), strings.get(i + 1));
      });
    }
    return elements;
  }

  /** Members, or fields with their values. Each ends with the time of its expiry, which is 0 if it has none. */
  private static List<DumpedElement> withExpiries(boolean haveValues, List<Bytes> strings) {
    int each = haveValues ? 3 : 2;
    RdbReader.check(strings.size() % each == 0);
    var elements = new ArrayList<DumpedElement>();
    for (int i = 0; i < strings.size(); i += each) {
      long expiry = Decimal.parse(strings.get(i + each - 1)).orElseThrow(RdbReader::malformed);
      elements
          .add(new DumpedElement(strings.get(i), haveValues ? strings.get(i + 1) : Bytes.EMPTY, Math.max(0, expiry)));
    }
    return elements;
  }
}
