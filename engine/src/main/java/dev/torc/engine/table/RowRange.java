package dev.torc.engine.table;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.stream.Stream;

/** The rows of a table from one key to before another one. */
public record RowRange(Table table, Bytes from, Bytes to) {
  public RowRange(Table table, byte[] from, byte[] to) {
    this(table, Bytes.of(from), Bytes.of(to));
  }

  /** The rows of these slots, in a table whose keys are this prefix and then begin as a {@link DiskKey} does. */
  public static List<RowRange> ofSlots(Table table, byte[] prefix, List<SlotRange> slots) {
    return slots.stream().flatMap(range -> Stream.of(0, DiskKey.OUTSIDE).map(group -> new RowRange(table,
        MetaKey.numbered(prefix, group | range.from()), MetaKey.numbered(prefix, group | range.to() + 1)))).toList();
  }
}
