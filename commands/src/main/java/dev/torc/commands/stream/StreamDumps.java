package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.rdb.DumpedStream;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Converts between the elements of a stream and the content of DUMP and RESTORE. */
public final class StreamDumps {
  private StreamDumps() {}

  public static DumpedStream dump(CommandRun run, Bytes key) {
    var stream = OpenStream.open(run, key);
    var header = stream.header();
    return new DumpedStream(stream.entries(StreamId.ZERO, StreamId.LAST, false, StreamCommand.ALL), header.lastId(),
        header.maxDeletedId(), header.added(),
        stream.groups().stream().map(group -> dump(group, header.added())).toList());
  }

  /** XSETID can make a group seem to have read more than was added. Redis refuses such a dump. */
  private static DumpedStream.Group dump(OpenGroup group, long added) {
    var state = group.state();
    return new DumpedStream.Group(state.name(), state.lastId(), Math.min(state.entriesRead(), added),
        group.consumers().stream().map(it -> new DumpedStream.Consumer(it.name(), it.seenMillis())).toList(),
        group.pending(StreamId.ZERO, StreamId.LAST, false).map(group::counted)
            .map(it -> new DumpedStream.Pending(it.id(), it.consumer(), it.deliveredMillis(), it.deliveries()))
            .toList());
  }

  /** The entries are in their order. Each name repeats that of its group, so the elements count against the limit. */
  public static List<KeyElement> elements(CommandRun run, DumpedStream dumped) {
    var elements = new ArrayList<KeyElement>();
    dumped.entries().forEach(entry -> elements.add(Layout.element(entry)));
    for (var group : dumped.groups()) {
      run.count(0, (long) group.name().size() * (group.pending().size() + group.consumers().size()));
      elements.add(new Layout.Group(group.name(), group.lastId(), group.entriesRead()).element());
      var counts = new TreeMap<Bytes, Long>();
      for (var it : group.pending()) {
        counts.merge(it.consumer(), 1L, Long::sum);
        var pending = new Layout.Pending(it.id(), it.consumer(), it.deliveredMillis(), it.deliveries());
        elements.add(pending.element(group.name()));
        elements.add(run.counted(pending.indexElement(group.name())));
      }
      group.consumers().forEach(it -> elements
          .add(
              new Layout.Consumer(it.name(), it.seenMillis(), counts.getOrDefault(it.name(), 0L), it.seenMillis(), true)
                  .element(group.name())));
    }
    elements.add(new Layout.Header(dumped.entries().size(), dumped.lastId(), dumped.maxDeletedId(), dumped.added(),
        StreamId.ZERO).element());
    return elements;
  }
}
