package dev.torc.verticles.client.meter;

import dev.torc.cluster.data.key.Slot;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The one session of HOTKEYS at a node. Redis ranks keys by their CPU time or their bytes. A node counts neither for a
 * key, so these lists are absent, and {@code by-requests} stands in their place. The totals are those of the process.
 */
public final class HotKeySession {
  private final HotKeys keys;

  /** Null without a session. */
  private Session session;

  /** The counts of the node at one moment. */
  public record Totals(long millis, long userCpuMillis, long systemCpuMillis, long netBytes) {}

  /** @param end null while it runs */
  private record Session(ServerCommand.HotKeysStart asked, HotKeys.Tally tally, Totals start, Totals end) {}

  HotKeySession(HotKeys keys) {
    this.keys = keys;
  }

  private boolean isActive() { return session != null && session.end == null; }

  /** @param afterDuration gets a step that ends this session, if it has a duration */
  public synchronized RespValue start(ServerCommand.HotKeysStart asked, Totals now,
      Consumer<Consumer<Totals>> afterDuration) {
    if (isActive()) {
      return RespValue.error("ERR hotkey tracking session already in progress");
    }
    var tally = keys.beginTally(now.millis, asked.durationMillis(),
        key -> asked.slots().isEmpty() || Collections.binarySearch(asked.slots(), Slot.of(key)) >= 0);
    session = new Session(asked, tally, now, null);
    if (asked.durationMillis() != Long.MAX_VALUE) {
      afterDuration.accept(end -> stop(tally, end));
    }
    return RespValue.OK;
  }

  private synchronized void stop(HotKeys.Tally tally, Totals now) {
    if (session != null && session.tally == tally) {
      stop(now);
    }
  }

  public synchronized RespValue stop(Totals now) {
    if (!isActive()) {
      return RespValue.NIL;
    }
    session.tally.end();
    session = new Session(session.asked, session.tally, session.start, now);
    return RespValue.OK;
  }

  public synchronized RespValue reset() {
    if (isActive()) {
      return RespValue.error("ERR hotkey tracking session in progress, stop tracking first");
    }
    session = null;
    return RespValue.OK;
  }

  public synchronized RespValue report(Totals now) {
    if (session == null) {
      return RespValue.NIL;
    }
    var start = session.start;
    var end = isActive() ? now : session.end;
    var report = new RespMap().put("tracking-active", isActive() ? 1 : 0).put("sample-ratio", HotKeys.ONE_IN)
        .put("selected-slots", ranges(session.asked.slots()))
        .put("net-bytes-all-commands-all-slots", end.netBytes - start.netBytes)
        .put("collection-start-time-unix-ms", start.millis).put("collection-duration-ms", end.millis - start.millis);
    if (session.asked.tracksCpu()) {
      report.put("total-cpu-time-user-ms", end.userCpuMillis - start.userCpuMillis).put("total-cpu-time-sys-ms",
          end.systemCpuMillis - start.systemCpuMillis);
    }
    if (session.asked.tracksNet() && session.asked.slots().isEmpty()) {
      report.put("total-net-bytes", end.netBytes - start.netBytes);
    }
    return RespValue.array(report.put("by-requests", RespValue.array(session.tally.busiest(session.asked.count())
        .stream().flatMap(it -> Stream.of(RespValue.bulk(it.getKey()), RespValue.integer(it.getValue()))).toList()))
        .build());
  }

  /** Each range has its first and its last slot, or its only one. */
  private static RespValue ranges(List<Integer> slots) {
    if (slots.isEmpty()) {
      return RespValue.array(RespValue.array(RespValue.ZERO, RespValue.integer(Slot.COUNT - 1L)));
    }
    var ranges = new ArrayList<RespValue>();
    for (int from = 0, to = 0; from < slots.size(); from = ++to) {
      while (to + 1 < slots.size() && slots.get(to + 1) == slots.get(to) + 1) {
        to++;
      }
      ranges.add(RespValue.array(IntStream.of(slots.get(from), slots.get(to)).distinct()
          .mapToObj(slot -> RespValue.integer(slot)).toList()));
    }
    return RespValue.array(ranges);
  }
}
