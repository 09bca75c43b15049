package dev.torc.commands.stream;

import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.error.StreamErrors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The replies of XINFO. */
final class Descriptions {
  private final CommandRun run;
  private final Bytes key;
  private final OpenStream stream;

  /** The names and values of a map. */
  private static final class Fields {
    private final List<RespValue> items = new ArrayList<>();

    Fields add(String name, RespValue value) {
      items.add(RespValue.bulk(name));
      items.add(value);
      return this;
    }

    Fields add(String name, long number) {
      return add(name, RespValue.integer(number));
    }

    Fields add(String name, StreamId id) {
      return add(name, Streams.reply(id));
    }

    Fields add(String name, Stream<RespValue> values) {
      return add(name, RespValue.array(values.toList()));
    }

    RespValue reply() {
      return new RespValue.MapReply(items);
    }
  }

  Descriptions(CommandRun run, Bytes key) {
    this.run = run;
    this.key = key;
    this.stream = OpenStream.view(run, key);
    CommandError.unless(stream.exists(), Errors.NO_SUCH_KEY);
  }

  /** There is no radix tree. Its figures are those of full nodes in Redis, because clients expect the fields. */
  RespValue ofStream(OptionalLong fullCount) {
    var header = stream.header();
    long nodes = Math.ceilDiv(header.length(), Trimming.STEP);
    var fields = new Fields().add("length", header.length()).add("radix-tree-keys", nodes)
        .add("radix-tree-nodes", nodes + 1).add("last-generated-id", header.lastId())
        .add("max-deleted-entry-id", header.maxDeletedId()).add("entries-added", header.added())
        .add("recorded-first-entry-id", stream.firstId());
    var producers = new Producers(run, stream);
    var state = producers.state();
    fields.add("idmp-duration", state.limits().durationSeconds()).add("idmp-maxsize", state.limits().maxMessages())
        .add("pids-tracked", producers.producerCount()).add("iids-tracked", producers.messageCount())
        .add("iids-added", state.added()).add("iids-duplicates", state.duplicates());
    if (fullCount.isEmpty()) {
      return fields.add("groups", stream.count(Layout.GROUPS)).add("first-entry", outermost(false))
          .add("last-entry", outermost(true)).reply();
    }
    long count = fullCount.getAsLong();
    return fields.add("entries", Streams.reply(stream.entries(StreamId.ZERO, StreamId.LAST, false, count)))
        .add("groups", stream.groups().stream().map(group -> inFull(group, count))).reply();
  }

  private RespValue outermost(boolean isLast) {
    return stream.entries(StreamId.ZERO, StreamId.LAST, isLast, 1).stream().findFirst().map(Streams::reply)
        .orElse(RespValue.NIL);
  }

  private static RespValue inFull(OpenGroup group, long count) {
    var consumers = group.consumers();
    return withProgress(named(group.state().name()), group)
        .add("pel-count", group.state().released() + pending(consumers)).add("nacked-count", group.state().released())
        .add("pending", group.pending(StreamId.ZERO, StreamId.LAST, false).limit(count).map(group::counted)
            .map(it -> RespValue.array(Streams.reply(it.id()), RespValue.bulk(it.consumer()),
                RespValue.integer(it.shownMillis()), RespValue.integer(it.deliveries()))))
        .add("consumers", consumers.stream().map(consumer -> inFull(group, consumer, count))).reply();
  }

  private static RespValue inFull(OpenGroup group, Layout.Consumer consumer, long count) {
    return named(consumer.name()).add("seen-time", consumer.seenMillis()).add("active-time", consumer.activeMillis())
        .add("pel-count", consumer.pending())
        .add("pending", group.pendingOf(consumer.name(), StreamId.ZERO, StreamId.LAST).limit(count).map(group::counted)
            .map(it -> RespValue.array(Streams.reply(it.id()), RespValue.integer(it.deliveredMillis()),
                RespValue.integer(it.deliveries()))))
        .reply();
  }

  RespValue ofGroups() {
    return RespValue.array(stream.groups().stream().map(group -> {
      var sizes = group.sizes();
      return withProgress(
          named(group.state().name()).add("consumers", sizes.consumers()).add("pending", sizes.pending()), group)
          .reply();
    }).toList());
  }

  RespValue ofConsumers(Bytes name) {
    var group = stream.group(name).orElseThrow(() -> new CommandError(StreamErrors.noGroup(key, name)));
    return RespValue.array(group.consumers().stream()
        .map(consumer -> named(consumer.name()).add("pending", consumer.pending())
            .add("idle", millisSince(consumer.seenMillis())).add("inactive", millisSince(consumer.activeMillis()))
            .reply())
        .toList());
  }

  private long millisSince(long millis) {
    return millis == Layout.Consumer.NEVER ? millis : Math.max(0, run.input().nowMillis() - millis);
  }

  private static Fields named(Bytes name) {
    return new Fields().add("name", RespValue.bulk(name));
  }

  private static Fields withProgress(Fields fields, OpenGroup group) {
    long read = group.state().entriesRead();
    var lag = group.lag();
    return fields.add("last-delivered-id", group.state().lastId())
        .add("entries-read", read == StreamCommand.UNKNOWN ? RespValue.NIL : RespValue.integer(read))
        .add("lag", lag.isEmpty() ? RespValue.NIL : RespValue.integer(lag.getAsLong()));
  }

  private static long pending(List<Layout.Consumer> consumers) {
    return consumers.stream().mapToLong(Layout.Consumer::pending).sum();
  }
}
