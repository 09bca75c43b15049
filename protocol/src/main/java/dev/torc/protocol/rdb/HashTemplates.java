package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The hashes of Redis 8.10 that share the names of their fields. A file has each list of names once, before the keys,
 * and a hash has the id of that <em>template</em> and its values. In a payload, the names precede the values.
 */
final class HashTemplates {
  /** The memory for the names of one file. */
  static final long MAX_BYTES = 128 << 20;

  static final int PACKED_WITH_NAMES = 29;
  static final int PACKED_WITH_ID = 30;
  static final int PLAIN_WITH_NAMES = 31;
  static final int PLAIN_WITH_ID = 32;

  private static final int PACKED_NAMES = 0;
  private static final int PLAIN_NAMES = 1;
  /** The memory of a name or a template, beside the bytes of names. */
  private static final int EACH_BYTES = 64;

  private final Map<Long, Template> templates = new TreeMap<>();
  private long bytes;

  /** @param skippedBytes the size of a name that was too long to be read; 0 if there is none */
  private record Template(List<Bytes> names, long skippedBytes) {}

  static boolean isForm(int form) {
    return form >= PACKED_WITH_NAMES && form <= PLAIN_WITH_ID;
  }

  /** Reads a template of a file. */
  void add(RdbReader in) {
    long id = in.size();
    bytes += EACH_BYTES;
    var template = new Template(plainNames(in), in.takeSkipped());
    RdbReader.check(!template.names.isEmpty() && templates.put(id, template) == null);
  }

  /** Whether the last template was refused for its memory. */
  boolean isFull() { return bytes > MAX_BYTES; }

  /** Passes on the fields of a hash. */
  void read(int form, RdbReader in, Consumer<DumpedElement> out) {
    switch (form) {
      case PLAIN_WITH_ID -> plainValues(names(in.size(), in), in, out);
      case PLAIN_WITH_NAMES -> plainValues(ownNames(in), in, out);
      default -> packedValues(form == PACKED_WITH_ID ? List.of() : ownNames(in), form, in, out);
    }
  }

  private static void plainValues(List<Bytes> names, RdbReader in, Consumer<DumpedElement> out) {
    names.forEach(name -> out.accept(new DumpedElement(name, in.string())));
  }

  /** The first string is the id of the template, also in a payload. */
  private void packedValues(List<Bytes> ownNames, int form, RdbReader in, Consumer<DumpedElement> out) {
    var strings = in.packed(PackedStrings::ofListpack);
    if (in.hasSkipped()) {
      return;
    }
    RdbReader.check(!strings.isEmpty());
    var names = form == PACKED_WITH_ID
        ? names(Decimal.parse(strings.getFirst()).orElseThrow(RdbReader::malformed), in)
        : ownNames;
    RdbReader.check(strings.size() == names.size() + 1);
    for (int i = 0; i < names.size(); i++) {
      out.accept(new DumpedElement(names.get(i), strings.get(i + 1)));
    }
  }

  private List<Bytes> names(long id, RdbReader in) {
    var template = templates.get(id);
    RdbReader.check(template != null);
    in.onSkipped(template.skippedBytes);
    return template.names;
  }

  /** Without names that fit, the number of plain values is unknown. So they must not be skipped. */
  private static List<Bytes> ownNames(RdbReader in) {
    long kind = in.size();
    RdbReader.check(kind == PACKED_NAMES || kind == PLAIN_NAMES);
    var names = kind == PACKED_NAMES ? in.packed(PackedStrings::ofListpack) : new HashTemplates().plainNames(in);
    RdbReader.check(!names.isEmpty());
    return names;
  }

  private List<Bytes> plainNames(RdbReader in) {
    var names = new ArrayList<Bytes>();
    for (long left = in.size(); left > 0; left--) {
      names.add(in.string());
      bytes += EACH_BYTES + names.getLast().size();
      RdbReader.check(!isFull());
    }
    return names;
  }
}
