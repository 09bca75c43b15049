package dev.torc.protocol.rdb;

import java.util.function.LongUnaryOperator;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.resp.QuotedWord;

/**
 * A key on its way from one store to another, or a part of a large one. So no key needs to fit into memory.
 *
 * @param content a string, a document, elements, or entries of a stream. Only the last part of a stream has its ids and
 *   groups
 */
public record DumpedPart(Head head, DumpPayload.Content content, boolean isFirst, boolean isLast) {
  /** @param expiresAtMillis 0 for never */
  public record Head(int database, Bytes name, long expiresAtMillis) {
    public boolean hasExpired(long nowMillis) {
      return expiresAtMillis != 0 && expiresAtMillis <= nowMillis;
    }

    /** For messages. */
    @Override
    public String toString() {
      int shown = Math.min(name.size(), 200);
      return QuotedWord.of(name.slice(0, shown)) + (shown < name.size() ? "..." : "")
          + (database == 0 ? "" : " in database " + database);
    }
  }

  public boolean isWhole() { return isFirst && isLast; }

  /** The same with other times for the key and its fields. What never expires stays so. */
  public DumpedPart withExpiries(LongUnaryOperator times) {
    LongUnaryOperator changed = millis -> millis == 0 ? 0 : times.applyAsLong(millis);
    var fields = (content instanceof DumpPayload.Content.Elements hash && DumpedCollection.firstExpiry(hash) != 0)
        ? new DumpPayload.Content.Elements(hash.type(), hash.elements().stream()
            .map(it -> new DumpedElement(it.name(), it.value(), changed.applyAsLong(it.expiresAtMillis()))).toList())
        : content;
    return new DumpedPart(new Head(head.database, head.name, changed.applyAsLong(head.expiresAtMillis)), fields,
        isFirst, isLast);
  }

  public boolean hasFieldExpiries() {
    return content instanceof DumpPayload.Content.Elements hash && DumpedCollection.firstExpiry(hash) != 0;
  }

  public ValueType type() {
    return switch (content) {
      case DumpPayload.Content.Elements collection -> collection.type();
      case DumpedStream stream -> ValueType.STREAM;
      case DumpedDocument document -> ValueType.JSON;
      default -> ValueType.STRING;
    };
  }

  /** The number of elements or entries. A string or a document counts as one. */
  public int count() {
    return switch (content) {
      case DumpPayload.Content.Elements collection -> collection.elements().size();
      case DumpedStream stream -> stream.entries().size();
      default -> 1;
    };
  }

  /** The size of the content's strings. */
  public long bytes() {
    return switch (content) {
      case DumpPayload.Content.Elements collection -> collection.elements().stream().mapToLong(DumpedPart::bytes).sum();
      case DumpedStream stream -> stream.entries().stream().mapToLong(DumpedPart::bytes).sum();
      case DumpedDocument document -> document.text().size();
      default -> ((DumpPayload.Content.Value) content).bytes().size();
    };
  }

  static long bytes(DumpedElement element) {
    return (long) element.name().size() + element.value().size();
  }

  static long bytes(StreamEntry entry) {
    return entry.fields().stream().mapToLong(Bytes::size).sum();
  }

  /** The content as DUMP returns it. */
  public Bytes payload() {
    return switch (content) {
      case DumpPayload.Content.Elements collection -> DumpPayload.of(collection);
      case DumpedStream stream -> DumpPayload.of(stream);
      case DumpedDocument document -> DumpPayload.of(document);
      default -> DumpPayload.of(((DumpPayload.Content.Value) content).bytes());
    };
  }
}
