package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;
import java.util.List;

/** @param fields names and values alternate. A name may occur several times */
public record StreamEntry(StreamId id, List<Bytes> fields) {
  /** Among the elements of a stream, the entries have lesser names, and the others do not. */
  public static final Bytes NAMES_END = Bytes.of(new byte[] {1});
}
