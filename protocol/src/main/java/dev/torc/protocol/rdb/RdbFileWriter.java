package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import java.util.function.Consumer;

/**
 * Writes an RDB file in the version of Redis 7.0. A file names the number of elements before them. So the parts of a
 * large key wait in a {@link Spool} until the last one has come.
 */
public final class RdbFileWriter {
  private static final Bytes HEADER = Bytes.of("REDIS0010");

  private final Consumer<byte[]> output;
  private final Spool spool;
  private long checksum;
  private int database = -1;
  private boolean hasFieldExpiries;
  /** Of the open key: its elements or entries, the nodes of a stream, and the earliest expiry of a field or 0. */
  private long count;
  private long nodes;
  private long firstExpiry;
  private StreamId firstId = StreamId.ZERO;

  /** A queue that need not fit into memory. */
  public interface Spool {
    void add(Bytes item);

    /** Passes all items in their order, and removes them. */
    void drain(Consumer<Bytes> items);
  }

  public RdbFileWriter(Consumer<byte[]> output, Spool spool) {
    this.output = output;
    this.spool = spool;
    write(new RdbWriter(HEADER.size()).raw(HEADER.array()));
  }

  /** Whether a field of a hash expires. Only Redis 7.4 and later load the file then. */
  public boolean hasFieldExpiries() {
    return hasFieldExpiries;
  }

  public void addLibrary(Bytes text) {
    write(new RdbWriter(text.size() + 8).u8(RdbFile.LIBRARY).text(text));
  }

  public void add(DumpedPart part) {
    if (part.isFirst()) {
      spool.drain(ofUnfinishedKey -> {});
      count = 0;
      nodes = 0;
      firstExpiry = 0;
      firstId = part.content() instanceof DumpedStream stream ? stream.firstId() : StreamId.ZERO;
    }
    count += part.count();
    if (part.content() instanceof DumpedStream stream) {
      nodes += stream.nodes().size();
    } else if (part.content() instanceof DumpPayload.Content.Elements collection) {
      long first = DumpedCollection.firstExpiry(collection);
      firstExpiry = firstExpiry == 0 || first == 0 ? Math.max(first, firstExpiry) : Math.min(first, firstExpiry);
    }
    if (part.isLast()) {
      writeKey(part);
    } else {
      spool.add(part.payload());
    }
  }

  private void writeKey(DumpedPart last) {
    var head = last.head();
    var out = new RdbWriter(head.name().size() + 32);
    if (database != head.database()) {
      database = head.database();
      out.u8(RdbFile.DATABASE).size(database);
    }
    if (head.expiresAtMillis() != 0) {
      out.u8(RdbFile.EXPIRY_MILLIS).little(head.expiresAtMillis(), Long.BYTES);
    }
    hasFieldExpiries |= firstExpiry != 0;
    write(switch (last.type()) {
      case STRING, SEGMENTS -> out.u8(0).string(head.name());
      case JSON -> out.u8(RdbFile.MODULE_VALUE).string(head.name());
      case STREAM -> out.u8(DumpedStream.WRITTEN_FORM).string(head.name()).size(nodes);
      default -> DumpedCollection.writeCount(count, firstExpiry,
          out.u8(DumpedCollection.form(last.type(), firstExpiry)).string(head.name()));
    });
    spool.drain(payload -> writeContent(DumpPayload.read(payload, Integer.MAX_VALUE)));
    writeContent(last.content());
    if (last.content() instanceof DumpedStream stream) {
      write(stream.forRedis7().writeState(count, firstId, new RdbWriter(64)));
    }
  }

  private void writeContent(DumpPayload.Content content) {
    var out = new RdbWriter(256);
    switch (content) {
      case DumpPayload.Content.Value value -> out.string(value.bytes());
      case DumpPayload.Content.Elements collection -> DumpedCollection.writeElements(collection, firstExpiry, out);
      case DumpedDocument document -> document.write(out);
      case DumpedStream stream -> DumpedStream.writeNodes(stream.nodes(), out);
      default -> throw new IllegalStateException("a part has changed in the spool: " + content);
    }
    write(out);
  }

  /** Completes the file. */
  public void end() {
    write(new RdbWriter(1).u8(RdbFile.END));
    write(new RdbWriter(Long.BYTES).little(checksum, Long.BYTES));
  }

  private void write(RdbWriter content) {
    var bytes = content.toBytes();
    checksum = Crc64.after(checksum, bytes, bytes.length);
    output.accept(bytes);
  }
}
