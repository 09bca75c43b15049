package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/**
 * The last entries of a stream after a program that has added some. A client that waits in XREAD needs no read to get
 * them.
 *
 * @param previous the id of the entry before them; {@link StreamId#ZERO} if there is none
 */
public record AddedEntries(KeyName key, StreamId previous, List<StreamEntry> entries) {
  /** Empty if the key has no entries any more. */
  public static Optional<AddedEntries> last(int count, KeyName key, CommandRun run) {
    var stream = new OpenStream(run, key, run.find(key).filter(it -> it.type() == ValueType.STREAM));
    if (!stream.exists() || stream.header().length() == 0) {
      return Optional.empty();
    }
    var entries = stream.entries(StreamId.ZERO, StreamId.LAST, true, count).reversed();
    long before = stream.header().length() - entries.size();
    return Optional.of(new AddedEntries(key, before == 0 ? StreamId.ZERO : stream.idAt(before - 1), entries));
  }

  public static AddedEntries read(ByteReader in) {
    return new AddedEntries(new KeyName(in.below(KeyspaceCommand.DATABASES), in.bytes()), Layout.readId(in),
        in.all(entry -> new StreamEntry(Layout.readId(entry), entry.all(ByteReader::bytes))));
  }

  public ByteWriter write(ByteWriter out) {
    return write(previous, out.varint(key.database()).bytes(key.name())).all(entries,
        (entry, to) -> write(entry.id(), to).all(entry.fields(), (field, into) -> into.bytes(field)));
  }

  private static ByteWriter write(StreamId id, ByteWriter out) {
    return out.i64(id.millis()).i64(id.sequence());
  }

  /** About the size of the written form. */
  public long bytes() {
    return key.name().size() + entries.stream()
        .mapToLong(entry -> StreamId.BYTES + entry.fields().stream().mapToLong(field -> 1L + field.size()).sum()).sum();
  }

  /** What XREAD has for this stream. Empty if no entry follows the id, or if the reader would skip one. */
  public Optional<RespValue> replyAfter(StreamId id, long count) {
    var later = entries.stream().filter(entry -> entry.id().isAfter(id)).limit(count).toList();
    return later.isEmpty() || previous.isAfter(id) ? Optional.empty() : Optional.of(Streams.reply(later));
  }
}
