package dev.torc.commands.stream;

import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.References;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.error.StreamErrors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The commands on the entries of streams. It passes the others to {@link Groups} and {@link Descriptions}. */
public record Streams(CommandRun run) {
  public RespValue execute(StreamCommand command) {
    return switch (command) {
      case StreamCommand.Add add -> add(add);
      case StreamCommand.Trim trim -> trim(trim);
      case StreamCommand.Del del -> delete(del);
      case StreamCommand.DelEach del ->
        new Removals(run, OpenStream.open(run, del.key()), del.references()).delete(del);
      case StreamCommand.Configure configure -> {
        new Producers(run, existing(configure.key())).configure(configure);
        yield RespValue.OK;
      }
      case StreamCommand.Remember remember -> remember(remember);
      case StreamCommand.SetId set -> setId(set);
      case StreamCommand.Len length -> RespValue.integer(OpenStream.view(run, length.key()).header().length());
      case StreamCommand.Range range -> {
        var stream = OpenStream.view(run, range.key());
        yield range.count() == 0 && stream.exists()
            ? RespValue.NIL_ARRAY
            : reply(stream.entries(range.first(), range.last(), range.isReversed(), range.count()));
      }
      case StreamCommand.Read read ->
        read.reader().isPresent() ? new Groups(run).read(read, read.reader().get()) : read(read);
      case StreamCommand.OfGroup ofGroup -> new Groups(run).execute(ofGroup);
      case StreamCommand.StreamInfo info -> new Descriptions(run, info.key()).ofStream(info.fullCount());
      case StreamCommand.GroupsInfo info -> new Descriptions(run, info.key()).ofGroups();
      case StreamCommand.ConsumersInfo info -> new Descriptions(run, info.key()).ofConsumers(info.group());
    };
  }

  // ---- replies

  static RespValue reply(StreamId id) {
    return RespValue.bulk(id.toString());
  }

  static RespValue reply(StreamEntry entry) {
    return RespValue.array(reply(entry.id()), RespValue.bulks(entry.fields()));
  }

  static RespValue reply(List<StreamEntry> entries) {
    return RespValue.array(entries.stream().map(Streams::reply).toList());
  }

  /** The reply of XREAD and XREADGROUP. */
  static RespValue byKey(List<RespValue> keysAndEntries) {
    return keysAndEntries.isEmpty() ? RespValue.NIL_ARRAY : new RespValue.Keyed(keysAndEntries);
  }

  // ---- writes

  private RespValue add(StreamCommand.Add add) {
    var stream = OpenStream.open(run, add.key());
    if (!stream.exists() && !add.creates()) {
      return RespValue.NIL;
    }
    if (add.producer().isEmpty()) {
      return reply(append(stream, add, id -> {}));
    }
    var producers = new Producers(run, stream);
    var producer = add.producer().get().name();
    var message = add.producer().get().message().orElseGet(() -> producers.nameOf(add.fields()));
    var earlier = producers.find(producer, message);
    earlier.ifPresent(id -> producers.onDuplicate());
    return reply(
        earlier
            .orElseGet(() -> append(stream, add, id -> producers.remember(new Layout.Message(producer, message, id)))));
  }

  /** @param onAdded runs before the trimming, which may spill its writes */
  private StreamId append(OpenStream stream, StreamCommand.Add add, Consumer<StreamId> onAdded) {
    var id = nextId(add, stream.header().lastId());
    stream.add(new StreamEntry(id, add.fields()));
    onAdded.accept(id);
    stream.emit("xadd");
    trim(stream, add.trimming());
    return id;
  }

  private OpenStream existing(Bytes key) {
    var stream = OpenStream.open(run, key);
    CommandError.unless(stream.exists(), Errors.NO_SUCH_KEY);
    return stream;
  }

  private RespValue remember(StreamCommand.Remember remember) {
    var stream = existing(remember.key());
    CommandError.unless(stream.find(Layout.entry(remember.id())).isPresent(), "ERR No such message in stream");
    var producers = new Producers(run, stream);
    var known = producers.find(remember.producer(), remember.message());
    CommandError.unless(known.orElse(remember.id()).equals(remember.id()),
        "ERR IID already exists for this producer with a different stream ID");
    if (known.isEmpty()) {
      producers.remember(new Layout.Message(remember.producer(), remember.message(), remember.id()));
    }
    return RespValue.OK;
  }

  private RespValue trim(StreamCommand.Trim trim) {
    var stream = OpenStream.open(run, trim.key());
    if (stream.header().hasProducers()) {
      new Producers(run, stream).onTrim();
    }
    return RespValue.integer(trim(stream, trim.trimming()));
  }

  private int trim(OpenStream stream, Trimming trimming) {
    return new Removals(run, stream, trimming.references().orElse(References.KEEPREF)).trim(trimming);
  }

  /** If the clock is behind the last id, that id counts on. So ids rise whichever node executes the command. */
  private StreamId nextId(StreamCommand.Add add, StreamId lastId) {
    var following = lastId.next().orElseThrow(() -> new CommandError(StreamErrors.EXHAUSTED));
    if (add.millis().isEmpty()) {
      return following.max(new StreamId(run.input().nowMillis(), 0));
    }
    long millis = add.millis().getAsLong();
    var id = new StreamId(millis, add.sequence().orElse(millis == lastId.millis() ? lastId.sequence() + 1 : 0));
    CommandError.unless(id.isAfter(lastId), StreamErrors.SMALL_ID);
    return id;
  }

  private RespValue delete(StreamCommand.Del del) {
    var stream = OpenStream.open(run, del.key());
    int deleted = 0;
    for (var id : del.ids()) {
      deleted += stream.delete(id) ? 1 : 0;
    }
    if (deleted > 0) {
      stream.emit("xdel");
    }
    return RespValue.integer(deleted);
  }

  private RespValue setId(StreamCommand.SetId set) {
    var stream = existing(set.key());
    var old = stream.header();
    CommandError.unless(!old.maxDeletedId().isAfter(set.lastId()), StreamErrors.BELOW_LAST_DELETED);
    CommandError.unless(old.length() == 0 || !stream.idAt(old.length() - 1).isAfter(set.lastId()),
        StreamErrors.BELOW_TOP);
    CommandError.unless(set.added().orElse(old.length()) >= old.length(), StreamErrors.FEW_ADDED);
    stream.setHeader(new Layout.Header(old.length(), set.lastId(),
        set.maxDeletedId().equals(StreamId.ZERO) ? old.maxDeletedId() : set.maxDeletedId(),
        set.added().orElse(old.added()),
        old.lastId().isAfter(set.lastId()) ? old.lastId().max(old.reusedId()) : old.reusedId(), old.hasProducers()));
    stream.emit("xsetid");
    return RespValue.OK;
  }

  // ---- XREAD

  /** A command that has waited passes over keys that have got another type. */
  private RespValue read(StreamCommand.Read read) {
    var found = new ArrayList<RespValue>();
    var after = new ArrayList<StreamId>();
    for (var name : read.keys()) {
      var key = run.key(name);
      var stream = new OpenStream(run, key,
          run.read(key).filter(it -> !run.hasWaited() || it.type() == ValueType.STREAM));
      var start = read.starts().get(after.size());
      after.add(start instanceof StreamCommand.Start.After named ? named.id() : stream.header().lastId());
      var entries = start instanceof StreamCommand.Start.AtLastEntry
          ? stream.entries(StreamId.ZERO, StreamId.LAST, true, 1)
          : stream.entriesAfter(after.getLast(), read.count());
      if (!entries.isEmpty()) {
        found.addAll(List.of(RespValue.bulk(name), reply(entries)));
      }
    }
    if (found.isEmpty() && read.waitMillis().isPresent()) {
      run.waitAfter(after);
    }
    return byKey(found);
  }
}
