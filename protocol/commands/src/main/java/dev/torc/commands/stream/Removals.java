package dev.torc.commands.stream;

import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.collection.References;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Removes entries with regard to the groups of their stream, as {@link References} describes it. */
final class Removals {
  private static final RespValue STILL_NEEDED = RespValue.integer(2);

  private final CommandRun run;
  private final OpenStream stream;
  private final References references;
  private final List<OpenGroup> groups;

  Removals(CommandRun run, OpenStream stream, References references) {
    this.run = run;
    this.stream = stream;
    this.references = references;
    this.groups = references == References.KEEPREF ? List.of() : stream.groups();
  }

  RespValue delete(StreamCommand.DelEach command) {
    var acknowledging = command.group().flatMap(name -> groups.stream()
        .filter(group -> group.state().name().equals(name)).findFirst().or(() -> stream.group(name)));
    long length = stream.header().length();
    var replies = new ArrayList<RespValue>();
    for (var id : command.ids()) {
      boolean wasPending = acknowledging.isPresent() && release(acknowledging.get(), id);
      if (command.group().isPresent() && !wasPending) {
        replies.add(StreamCommand.DelEach.NOT_FOUND);
      } else if (isUndelivered(id) || isUnacknowledged(id)) {
        replies.add(STILL_NEEDED);
      } else {
        groups.forEach(group -> release(group, id));
        replies.add(stream.delete(id) || wasPending ? RespValue.ONE : StreamCommand.DelEach.NOT_FOUND);
      }
    }
    acknowledging.ifPresent(OpenGroup::save);
    groups.forEach(OpenGroup::save);
    if (stream.header().length() < length) {
      stream.emit("xdel");
    }
    return RespValue.array(replies);
  }

  /** Returns the number of removed entries. As in Redis, a trimming that looks at each entry has no steps. */
  int trim(Trimming trimming) {
    if (references == References.KEEPREF) {
      return stream.trim(trimming);
    }
    boolean isByLength = trimming.minId().equals(StreamId.ZERO);
    long wanted = Math.clamp(stream.header().length() - (isByLength ? trimming.maxLength() : 0), 0, trimming.limit());
    var ids = stream.list(Layout.ENTRIES, false).map(Layout::idOf)
        .takeWhile(id -> (isByLength || trimming.minId().isAfter(id)) && !isUndelivered(id))
        .filter(id -> !isUnacknowledged(id)).limit(wanted).iterator();
    var writes = stream.inBulk().uncounted();
    int removed = 0;
    int maxRemoved = run.limits().isInParts()
        ? Math.max(1, run.limits().maxPartElements() / (1 + groups.size()))
        : Integer.MAX_VALUE;
    for (; removed < maxRemoved && ids.hasNext(); removed++) {
      var id = ids.next();
      groups.forEach(group -> group.pending(id).ifPresent(pending -> group.release(pending, writes::remove)));
      writes.remove(Layout.entry(id));
    }
    if (ids.hasNext() && !trimming.isApproximate()) {
      run.leave(new Rest(removed, Optional.empty()));
    }
    writes.finish();
    groups.forEach(OpenGroup::save);
    return removed == 0 ? 0 : stream.onTrimmed(removed);
  }

  private boolean isUndelivered(StreamId id) {
    return references == References.ACKED && groups.stream().anyMatch(group -> id.isAfter(group.state().lastId()));
  }

  private boolean isUnacknowledged(StreamId id) {
    return references == References.ACKED && groups.stream().anyMatch(group -> group.pending(id).isPresent());
  }

  /** Whether the entry was pending. */
  private static boolean release(OpenGroup group, StreamId id) {
    var pending = group.pending(id);
    pending.ifPresent(group::release);
    return pending.isPresent();
  }
}
