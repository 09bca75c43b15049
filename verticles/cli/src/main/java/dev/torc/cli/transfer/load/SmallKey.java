package dev.torc.cli.transfer.load;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A key that one command writes, in a form that needs little memory.
 *
 * @param expiresAtMillis 0 for never
 * @param value a string, or else the payload of RESTORE
 * @param count as {@link DumpedPart#count}
 * @param records that a node stores for the key
 */
record SmallKey(int database, Bytes name, long expiresAtMillis, Bytes value, int count, int records) {
  private static final Bytes SET = Bytes.of("SET");
  private static final Bytes PXAT = Bytes.of("PXAT");
  private static final Bytes NX = Bytes.of("NX");
  private static final Bytes RESTORE = Bytes.of("RESTORE");
  private static final Bytes ABSTTL = Bytes.of("ABSTTL");
  private static final Bytes REPLACE = Bytes.of("REPLACE");

  static SmallKey of(DumpedPart whole) {
    var head = whole.head();
    if (whole.content() instanceof DumpPayload.Content.Value string) {
      return new SmallKey(head.database(), head.name(), head.expiresAtMillis(), string.bytes(), 1, 1);
    }
    int ofStream = whole.content() instanceof DumpedStream stream ? 1 + stream.groups().size() + 2 * pending(whole) : 0;
    return new SmallKey(head.database(), head.name(), head.expiresAtMillis(), whole.payload(), whole.count(),
        1 + whole.count() + ofStream);
  }

  /** The pending entries and the consumers of a stream. */
  static int pending(DumpedPart part) {
    return part.content() instanceof DumpedStream stream
        ? stream.groups().stream().mapToInt(group -> group.pending().size() + group.consumers().size()).sum()
        : 0;
  }

  boolean isString() { return records == 1; }

  long bytes() {
    return (long) name.size() + value.size();
  }

  DumpedPart.Head head() {
    return new DumpedPart.Head(database, name, expiresAtMillis);
  }

  /** Empty if RESTORE would refuse the value, such as a set that has a member twice. */
  Optional<DumpedPart> part() {
    var content = isString() ? new DumpPayload.Content.Value(value) : DumpPayload.read(value, Integer.MAX_VALUE);
    return content instanceof DumpPayload.Content.Malformed
        ? Optional.empty()
        : Optional.of(new DumpedPart(head(), content, true, true));
  }

  List<Bytes> command(boolean replaces) {
    var time = Bytes.of(Long.toString(expiresAtMillis));
    if (!isString()) {
      return replaces
          ? List.of(RESTORE, name, time, value, ABSTTL, REPLACE)
          : List.of(RESTORE, name, time, value, ABSTTL);
    }
    var command = new ArrayList<>(List.of(SET, name, value));
    command.addAll(expiresAtMillis == 0 ? List.of() : List.of(PXAT, time));
    command.addAll(replaces ? List.of() : List.of(NX));
    return command;
  }
}
