package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.rdb.DumpedStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Converts between the elements of a stream and the content of DUMP and RESTORE. */
public final class StreamDumps {
  private StreamDumps() {}

  public static DumpedStream dump(CommandRun run, Bytes key) {
    var stream = OpenStream.open(run, key);
    var header = stream.header();
    var producers = new Producers(run, stream);
    var state = producers.state();
    return new DumpedStream(stream.entries(StreamId.ZERO, StreamId.LAST, false, StreamCommand.ALL), header.lastId(),
        header.maxDeletedId(), header.added(),
        stream.groups().stream().map(group -> dump(group, header.added())).toList(),
        new DumpedStream.Producers(state.limits(),
            producers.messages().stream().map(it -> new DumpedStream.Message(it.producer(), it.name(), it.id()))
                .toList(),
            state.added(), state.duplicates()));
  }

  /** XSETID can make a group seem to have read more than was added. Redis refuses such a dump. */
  private static DumpedStream.Group dump(OpenGroup group, long added) {
    var state = group.state();
    var pending = group.pending(StreamId.ZERO, StreamId.LAST, false).map(group::counted).toList();
    return new DumpedStream.Group(state.name(), state.lastId(), Math.min(state.entriesRead(), added),
        group.consumers().stream().map(it -> new DumpedStream.Consumer(it.name(), it.seenMillis())).toList(),
        pending.stream().map(it -> new DumpedStream.Pending(it.id(), it.consumer(), it.shownMillis(), it.deliveries()))
            .toList(),
        pending.stream().filter(Layout.Pending::isReleased)
            .sorted(Comparator.comparingLong(Layout.Pending::deliveredMillis)).map(Layout.Pending::id).toList());
  }

  /** The entries are in their order. Each name repeats that of its group, so the elements count against the limit. */
  public static List<KeyElement> elements(CommandRun run, DumpedStream stream) {
    var dumped = run.input().hasFormatSeven() ? stream : stream.forRedis7();
    var elements = new ArrayList<KeyElement>();
    dumped.entries().forEach(entry -> elements.add(Layout.element(entry)));
    dumped.groups().forEach(group -> add(run, group, elements));
    if (!dumped.producers().equals(DumpedStream.Producers.NONE)) {
      add(run, dumped.producers(), elements);
    }
    elements.add(new Layout.Header(dumped.entries().size(), dumped.lastId(), dumped.maxDeletedId(), dumped.added(),
        StreamId.ZERO, !dumped.producers().messages().isEmpty()).element());
    return elements;
  }

  /** The releases get the numbers from 0 on, which are below those of all later ones. */
  private static void add(CommandRun run, DumpedStream.Group group, List<KeyElement> elements) {
    run.count(0, (long) group.name().size() * (group.pending().size() + group.consumers().size()));
    elements
        .add(new Layout.Group(group.name(), group.lastId(), group.entriesRead(), group.released().size(), 0).element());
    var releases = new TreeMap<StreamId, Integer>();
    group.released().forEach(id -> releases.put(id, releases.size()));
    var counts = new TreeMap<Bytes, Long>();
    for (var it : group.pending()) {
      if (releases.containsKey(it.id())) {
        elements.add(Layout.Pending.released(it.id(), releases.get(it.id()), it.deliveries()).element(group.name()));
      } else {
        counts.merge(it.consumer(), 1L, Long::sum);
        var pending = new Layout.Pending(it.id(), it.consumer(), Math.max(0, it.deliveredMillis()), it.deliveries());
        elements.add(pending.element(group.name()));
        elements.add(run.counted(pending.indexElement(group.name())));
      }
    }
    for (var it : group.consumers()) {
      long pending = counts.getOrDefault(it.name(), 0L);
      elements
          .add(new Layout.Consumer(it.name(), it.seenMillis(), pending, it.seenMillis(), true).element(group.name()));
    }
  }

  private static void add(CommandRun run, DumpedStream.Producers dumped, List<KeyElement> elements) {
    elements.add(new Layout.Deduplication(dumped.limits(), dumped.added(), dumped.duplicates()).element());
    var producers = new TreeMap<Bytes, Layout.Producer>();
    for (var it : dumped.messages()) {
      new Layout.Message(it.producer(), it.name(), it.id()).elements().forEach(each -> elements.add(run.counted(each)));
      var before = producers.getOrDefault(it.producer(), Layout.Producer.NONE);
      producers.put(it.producer(), new Layout.Producer(before.messages() + 1, before.lastId().max(it.id())));
    }
    producers.forEach((name, producer) -> elements.add(producer.element(name)));
  }
}
