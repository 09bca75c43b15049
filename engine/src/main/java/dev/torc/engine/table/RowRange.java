package dev.torc.engine.table;

import dev.torc.protocol.Bytes;

/** The rows of a table from one key to before another one. */
public record RowRange(Table table, Bytes from, Bytes to) {
  public RowRange(Table table, byte[] from, byte[] to) {
    this(table, Bytes.of(from), Bytes.of(to));
  }
}
