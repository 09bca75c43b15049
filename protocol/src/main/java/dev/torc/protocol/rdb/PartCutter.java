package dev.torc.protocol.rdb;

import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;

/** Collects the elements or entries of one key, and passes them on in parts of a bounded size. */
public final class PartCutter {
  private static final int MOST_ELEMENTS = 4_000;
  private static final long MOST_BYTES = 1 << 20;

  private final DumpedPart.Head head;
  private final KeySink sink;
  private final List<DumpedElement> elements = new ArrayList<>();
  private final List<StreamEntry> entries = new ArrayList<>();
  private ValueType type = ValueType.STREAM;
  private long bytes;
  private int strings;
  private boolean isFirst = true;

  public PartCutter(DumpedPart.Head head, KeySink sink) {
    this.head = head;
    this.sink = sink;
  }

  public void add(ValueType of, DumpedElement element) {
    type = of;
    makeRoom(1, DumpedPart.bytes(element));
    elements.add(element);
  }

  public void add(StreamEntry entry) {
    makeRoom(entry.fields().size() / 2, DumpedPart.bytes(entry));
    entries.add(entry);
  }

  private void makeRoom(int moreStrings, long moreBytes) {
    if (strings > 0 && (strings + moreStrings > MOST_ELEMENTS || bytes + moreBytes > MOST_BYTES)) {
      pass(type == ValueType.STREAM
          ? new DumpedStream(List.copyOf(entries), entries.getLast().id(), StreamId.ZERO, entries.size(), List.of())
          : new DumpPayload.Content.Elements(type, elements), false);
    }
    strings += moreStrings;
    bytes += moreBytes;
  }

  /** Ends a collection. One without elements does not exist. */
  public void end() {
    if (!elements.isEmpty()) {
      pass(new DumpPayload.Content.Elements(type, elements), true);
    }
  }

  /** @param state of the stream, without entries */
  public void end(DumpedStream state) {
    pass(state.withEntries(List.copyOf(entries)), true);
  }

  private void pass(DumpPayload.Content content, boolean isLast) {
    sink.onPart(new DumpedPart(head, content, isFirst, isLast));
    isFirst = false;
    elements.clear();
    entries.clear();
    strings = 0;
    bytes = 0;
  }
}
