package dev.torc.commands.stream;

import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.error.StreamErrors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The commands on consumer groups. A further attempt of a waiting read writes only if it delivers entries. */
record Groups(CommandRun run) {
  /** XAUTOCLAIM looks at so many pending entries for each that it may return. */
  private static final int LOOKS_FOR_CLAIMED = 10;

  RespValue execute(StreamCommand.OfGroup command) {
    return switch (command) {
      case StreamCommand.CreateGroup create -> create(create);
      case StreamCommand.SetGroupId set -> {
        var stream = existing(set);
        named(stream, set).setLastId(set.lastId().orElse(stream.header().lastId()),
            Math.min(set.entriesRead(), stream.header().added()));
        stream.emit("xgroup-setid");
        yield RespValue.OK;
      }
      case StreamCommand.DestroyGroup destroy -> destroy(destroy);
      case StreamCommand.CreateConsumer create -> createConsumer(create);
      case StreamCommand.DelConsumer delete -> deleteConsumer(delete);
      case StreamCommand.Ack ack -> acknowledge(ack);
      case StreamCommand.Release release -> release(release);
      case StreamCommand.Claim claim -> claim(claim);
      case StreamCommand.AutoClaim claim -> autoClaim(claim);
      case StreamCommand.PendingSummary summary -> summary(found(OpenStream.view(run, summary.key()), summary));
      case StreamCommand.PendingRange range -> pending(range);
      case StreamCommand.ByGroup query -> {
        var stream = OpenStream.open(run, query.key());
        yield !stream.exists()
            ? query.withoutKey()
            : stream.group(query.group()).isEmpty() ? query.withoutGroup() : query.present();
      }
    };
  }

  private static OpenGroup found(OpenStream stream, StreamCommand.OfGroup command) {
    return stream.group(command.group())
        .orElseThrow(() -> new CommandError(StreamErrors.noKeyOrGroup(command.key(), command.group())));
  }

  // ---- XGROUP

  private OpenStream existing(StreamCommand.OfGroup command) {
    var stream = OpenStream.open(run, command.key());
    CommandError.unless(stream.exists(), StreamErrors.KEY_REQUIRED);
    return stream;
  }

  private static OpenGroup named(OpenStream stream, StreamCommand.OfGroup command) {
    return stream.group(command.group())
        .orElseThrow(() -> new CommandError(StreamErrors.noGroup(command.key(), command.group())));
  }

  private RespValue create(StreamCommand.CreateGroup create) {
    var stream = create.creates() ? OpenStream.open(run, create.key()) : existing(create);
    CommandError.unless(stream.group(create.group()).isEmpty(), StreamErrors.BUSY_GROUP);
    if (!stream.exists()) {
      stream.setHeader(Layout.Header.EMPTY);
    }
    var lastId = create.lastId().orElse(stream.header().lastId());
    long entriesRead = Math.min(create.entriesRead(), stream.header().added());
    stream.put(new Layout.Group(create.group(), lastId, entriesRead, 0, 0).element());
    stream.emit("xgroup-create");
    return RespValue.OK;
  }

  private RespValue destroy(StreamCommand.DestroyGroup destroy) {
    var stream = existing(destroy);
    var group = stream.group(destroy.group());
    if (group.isEmpty()) {
      return RespValue.ZERO;
    }
    if (run.limits().isInParts() && removesFullPart(stream, group.get(), destroy.group())) {
      run.leave(new Rest(0, Optional.empty()));
      return RespValue.ONE;
    }
    var writes = stream.inBulk();
    for (var span : Layout.contentsOf(destroy.group())) {
      stream.list(span, false).forEach(element -> writes.remove(element.name()));
    }
    writes.finish();
    stream.remove(Layout.group(destroy.group()));
    stream.emit("xgroup-destroy");
    return RespValue.ONE;
  }

  /** The pending entries go before their consumers, so the group is valid between the parts. */
  private boolean removesFullPart(OpenStream stream, OpenGroup group, Bytes name) {
    int room = run.limits().maxPartElements() - releasePart(group, group.pending(StreamId.ZERO, StreamId.LAST, false));
    var consumers = stream.list(Layout.consumers(name), false).limit(room)
        .map(consumer -> run.counted(consumer.name())).toList();
    consumers.forEach(stream::remove);
    return consumers.size() == room;
  }

  /** Releases as many as one part takes, and returns their number. */
  private int releasePart(OpenGroup group, Stream<Layout.Pending> pending) {
    var some = pending.limit(run.limits().maxPartElements()).map(group::counted).toList();
    some.forEach(group::release);
    group.save();
    return some.size();
  }

  private RespValue createConsumer(StreamCommand.CreateConsumer create) {
    var group = named(existing(create), create);
    if (group.consumer(create.consumer()).isPresent()) {
      return RespValue.ZERO;
    }
    group.onSeen(create.consumer());
    group.save();
    return RespValue.ONE;
  }

  private RespValue deleteConsumer(StreamCommand.DelConsumer delete) {
    var stream = existing(delete);
    var group = named(stream, delete);
    if (group.consumer(delete.consumer()).isEmpty()) {
      return RespValue.ZERO;
    }
    int released = run.limits().isInParts()
        ? releasePart(group, group.pendingOf(delete.consumer(), StreamId.ZERO, StreamId.LAST))
        : 0;
    if (released == run.limits().maxPartElements()) {
      run.leave(new Rest(released, Optional.empty()));
      return RespValue.integer(released);
    }
    var writes = stream.inBulk();
    for (var each = group.pendingOf(delete.consumer(), StreamId.ZERO, StreamId.LAST).iterator(); each.hasNext();) {
      writes.remove(Layout.pending(delete.group(), each.next().id()));
      released++;
    }
    stream.list(Layout.owned(delete.group(), delete.consumer(), StreamId.ZERO, StreamId.LAST), false)
        .forEach(indexed -> writes.remove(indexed.name()));
    writes.finish();
    stream.remove(Layout.consumer(delete.group(), delete.consumer()));
    stream.emit("xgroup-delconsumer");
    return RespValue.integer(released);
  }

  // ---- XREADGROUP

  /** If a later stream has too many entries for the reply, nothing is delivered from the earlier ones. */
  RespValue read(StreamCommand.Read read, StreamCommand.Reader reader) {
    read.keys().forEach(key -> checkGroup(key, reader.group()));
    int savepoint = run.keyspace().savepoint();
    try {
      var found = new ArrayList<RespValue>();
      for (int i = 0; i < read.keys().size(); i++) {
        var stream = OpenStream.open(run, read.keys().get(i));
        var group = stream.group(reader.group()).orElseThrow();
        var start = read.starts().get(i);
        var entries = start instanceof StreamCommand.Start.After after
            ? deliverAgain(stream, group, reader.consumer(), after.id(), read.count())
            : claimAndDeliver(stream, group, reader, read.count());
        group.save();
        if (start instanceof StreamCommand.Start.After || !entries.isEmpty()) {
          found.addAll(List.of(RespValue.bulk(read.keys().get(i)), RespValue.array(entries)));
        }
      }
      return Streams.byKey(found);
    } catch (CommandError tooLarge) {
      run.keyspace().rollBack(savepoint);
      throw tooLarge;
    }
  }

  private void checkGroup(Bytes name, Bytes group) {
    if (OpenStream.view(run, name).group(group).isEmpty()) {
      throw new CommandError(StreamErrors.noGroupToRead(name, group));
    }
  }

  /** With CLAIM, each entry also has its idle time and its number of earlier deliveries. */
  private List<RespValue> claimAndDeliver(OpenStream stream, OpenGroup group, StreamCommand.Reader reader, long count) {
    if (reader.claimIdleMillis().isEmpty()) {
      return deliver(stream, group, reader, count).stream().map(Streams::reply).toList();
    }
    long nowMillis = run.input().nowMillis();
    long maxEntries = Math.min(count, run.limits().maxElements());
    var replies = new ArrayList<RespValue>();
    for (var old : group.idlest(reader.claimIdleMillis().getAsLong(), maxEntries)) {
      stream.entry(old.id()).ifPresent(it -> replies.add(withHistory(it, old.idleMillis(nowMillis), old.deliveries())));
      group.onSeen(reader.consumer());
      group.onActive(reader.consumer());
      group.assign(Optional.of(old), old.deliveredTo(reader.consumer(), nowMillis, true));
    }
    deliver(stream, group, reader, maxEntries - replies.size()).forEach(it -> replies.add(withHistory(it, 0, 0)));
    return replies;
  }

  private static RespValue withHistory(StreamEntry entry, long idleMillis, long deliveries) {
    return RespValue.array(Streams.reply(entry.id()), RespValue.bulks(entry.fields()), RespValue.integer(idleMillis),
        RespValue.integer(deliveries));
  }

  /** Each entry becomes an element, so one reply has no more than one request may write. */
  private List<StreamEntry> deliver(OpenStream stream, OpenGroup group, StreamCommand.Reader reader, long count) {
    var entries = stream.entriesAfter(group.state().lastId(), Math.min(count, run.limits().maxElements()));
    if (!entries.isEmpty() || !run.hasWaited()) {
      group.onSeen(reader.consumer());
    }
    if (entries.isEmpty()) {
      return List.of();
    }
    group.advance(entries);
    if (!reader.acknowledges()) {
      group.onActive(reader.consumer());
      var old = new TreeMap<StreamId, Layout.Pending>();
      group.pending(entries.getFirst().id(), entries.getLast().id(), false)
          .forEach(it -> old.put(it.id(), group.counted(it)));
      entries.forEach(entry -> group.assign(Optional.ofNullable(old.get(entry.id())),
          new Layout.Pending(entry.id(), reader.consumer(), run.input().nowMillis(), 1)));
    }
    return entries;
  }

  /** An entry that was deleted has nil in place of its fields. */
  private List<RespValue> deliverAgain(OpenStream stream, OpenGroup group, Bytes consumer, StreamId after, long count) {
    group.onSeen(consumer);
    var replies = new ArrayList<RespValue>();
    for (var old : group.pendingOf(consumer, after.next().orElseThrow(), StreamId.LAST)
        .limit(Math.min(count, run.limits().maxElements())).map(group::counted).toList()) {
      var entry = stream.entry(old.id());
      replies.add(entry.map(Streams::reply).orElse(RespValue.array(Streams.reply(old.id()), RespValue.NIL_ARRAY)));
      if (entry.isPresent()) {
        group.assign(Optional.of(old), old.deliveredTo(consumer, run.input().nowMillis(), true));
      }
    }
    return replies;
  }

  // ---- pending entries

  private RespValue acknowledge(StreamCommand.Ack ack) {
    var group = OpenStream.view(run, ack.key()).group(ack.group());
    if (group.isEmpty()) {
      return RespValue.ZERO;
    }
    var pending = ack.ids().stream().distinct().map(group.get()::pending).flatMap(Optional::stream).toList();
    pending.forEach(group.get()::release);
    group.get().save();
    return RespValue.integer(pending.size());
  }

  private RespValue release(StreamCommand.Release release) {
    var stream = OpenStream.open(run, release.key());
    var group = found(stream, release);
    int count = 0;
    for (var id : release.ids()) {
      var old = group.pending(id);
      if (old.isPresent() || (release.forces() && stream.find(Layout.entry(id)).isPresent())) {
        long before = old.map(Layout.Pending::deliveries).orElse(0L);
        long deliveries = release.deliveries().orElse(switch (release.mode()) {
          case SILENT -> Math.max(0, before - 1);
          case FAIL -> before;
          case FATAL -> Long.MAX_VALUE;
        });
        group.assign(old, Layout.Pending.released(id, run.keyspace().nextNumber(run.key(release.key())), deliveries));
        count++;
      }
    }
    group.save();
    return RespValue.integer(count);
  }

  private RespValue claim(StreamCommand.Claim claim) {
    var stream = OpenStream.view(run, claim.key());
    var group = found(stream, claim);
    var replies = claim.ids().stream().map(id -> claimed(stream, id,
        !claim.claimant().onlyIds() && isClaimed(group.pending(id), claim))).toList();
    if (claim.lastId().isAfter(group.state().lastId())) {
      group.setLastId(claim.lastId(), group.state().entriesRead());
    }
    long nowMillis = run.input().nowMillis();
    long named = claim.isRelative() ? nowMillis - claim.deliveredMillis() : claim.deliveredMillis();
    var taken = new ArrayList<RespValue>();
    group.onSeen(claim.claimant().consumer());
    for (int i = 0; i < replies.size(); i++) {
      var id = claim.ids().get(i);
      var old = group.pending(id);
      if (replies.get(i).isEmpty()) {
        old.ifPresent(group::release);
      } else if (isClaimed(old, claim)) {
        long deliveries = old.map(Layout.Pending::deliveries).orElse(1L);
        deliveries += claim.claimant().onlyIds() || deliveries == Long.MAX_VALUE ? 0 : 1;
        group.onActive(claim.claimant().consumer());
        group.assign(old, new Layout.Pending(id, claim.claimant().consumer(),
            named < 0 || named > nowMillis ? nowMillis : named,
            claim.deliveries() < 0 ? deliveries : claim.deliveries()));
        taken.add(replies.get(i).get());
      }
    }
    group.save();
    return RespValue.array(taken);
  }

  /** What the reply has of an entry if it is claimed; empty if it was deleted. */
  private static Optional<RespValue> claimed(OpenStream stream, StreamId id, boolean withFields) {
    return withFields
        ? stream.entry(id).map(Streams::reply)
        : stream.find(Layout.entry(id)).map(entry -> Streams.reply(id));
  }

  private boolean isClaimed(Optional<Layout.Pending> pending, StreamCommand.Claim claim) {
    return pending.map(it -> isIdle(it, claim.claimant())).orElse(claim.forces());
  }

  private boolean isIdle(Layout.Pending pending, StreamCommand.Claimant claimant) {
    return pending.isIdle(claimant.leastIdleMillis(), run.input().nowMillis());
  }

  private RespValue autoClaim(StreamCommand.AutoClaim claim) {
    var stream = OpenStream.view(run, claim.key());
    var group = found(stream, claim);
    var claimant = claim.claimant();
    long count = Math.min(claim.count(), run.limits().maxElements());
    var pending = group.pending(claim.first(), StreamId.LAST, false).iterator();
    var deleted = new ArrayList<Layout.Pending>();
    var taken = new LinkedHashMap<Layout.Pending, RespValue>();
    for (long looks = LOOKS_FOR_CLAIMED * count; looks > 0 && deleted.size() + taken.size() < count
        && pending.hasNext(); looks--) {
      var next = pending.next();
      if (stream.find(Layout.entry(next.id())).isEmpty()) {
        deleted.add(group.counted(next));
      } else if (isIdle(next, claimant)) {
        taken.put(group.counted(next), claimed(stream, next.id(), !claimant.onlyIds()).orElseThrow());
      }
    }
    var nextId = pending.hasNext() ? pending.next().id() : StreamId.ZERO;
    group.onSeen(claimant.consumer());
    deleted.forEach(group::release);
    for (var old : taken.keySet()) {
      group.onActive(claimant.consumer());
      group.assign(Optional.of(old),
          old.deliveredTo(claimant.consumer(), run.input().nowMillis(), !claimant.onlyIds()));
    }
    group.save();
    return RespValue.array(Streams.reply(nextId), RespValue.array(List.copyOf(taken.values())),
        RespValue.array(deleted.stream().map(it -> Streams.reply(it.id())).toList()));
  }

  private static RespValue summary(OpenGroup group) {
    var consumers = group.consumers().stream().filter(it -> it.pending() > 0).toList();
    long count = group.state().released() + consumers.stream().mapToLong(Layout.Consumer::pending).sum();
    if (count == 0) {
      return RespValue.array(RespValue.ZERO, RespValue.NIL, RespValue.NIL, RespValue.NIL_ARRAY);
    }
    return RespValue.array(RespValue.integer(count),
        outermost(group, false), outermost(group, true), RespValue.array(consumers.stream()
            .map(it -> RespValue.array(RespValue.bulk(it.name()), RespValue.bulk(Long.toString(it.pending()))))
            .toList()));
  }

  private static RespValue outermost(OpenGroup group, boolean isLast) {
    return group.pending(StreamId.ZERO, StreamId.LAST, isLast).findFirst().map(it -> Streams.reply(it.id()))
        .orElse(RespValue.NIL);
  }

  private RespValue pending(StreamCommand.PendingRange range) {
    var group = found(OpenStream.view(run, range.key()), range);
    long nowMillis = run.input().nowMillis();
    return RespValue.array(range.consumer().map(name -> group.pendingOf(name, range.first(), range.last()))
        .orElseGet(() -> group.pending(range.first(), range.last(), false))
        .filter(it -> it.isIdle(range.leastIdleMillis(), nowMillis)).limit(range.count()).map(group::counted)
        .map(it -> RespValue.array(Streams.reply(it.id()), RespValue.bulk(it.consumer()),
            RespValue.integer(it.isReleased() ? -1 : it.idleMillis(nowMillis)), RespValue.integer(it.deliveries())))
        .toList());
  }
}
