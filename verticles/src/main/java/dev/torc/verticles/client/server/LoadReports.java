package dev.torc.verticles.client.server;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.meter.HotKeySession;
import dev.torc.verticles.client.meter.ProcessFigures;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** HOTKEYS and CLUSTER SLOT-STATS: where the load of this node lies. */
record LoadReports(Vertx vertx, NodeState node) {
  private HotKeySession session() {
    return node.meters().hotKeySession();
  }

  private HotKeySession.Totals totals() {
    var cpu = ProcessFigures.cpu();
    var traffic = node.meters().traffic();
    return new HotKeySession.Totals(SystemClock.steadyWallMillis(), Math.round(1_000 * cpu.userSeconds()),
        Math.round(1_000 * cpu.systemSeconds()), traffic.readBytes() + traffic.writtenBytes());
  }

  RespValue start(ServerCommand.HotKeysStart start) {
    return session().start(start, totals(),
        stop -> vertx.setTimer(start.durationMillis(), timer -> stop.accept(totals())));
  }

  RespValue stop() {
    return session().stop(totals());
  }

  RespValue reset() {
    return session().reset();
  }

  RespValue hotKeys() {
    return session().report(totals());
  }

  /** The counts are those of this node's own store, as in INFO. */
  RespValue slotStats(ServerCommand.ClusterSlotStats asked) {
    if (node.engine().liveKeys().isEmpty()) {
      return RespValue.error("LOADING the node is still counting its keys");
    }
    var view = node.view();
    var counts = view.slots().ranges(view.self().id()).stream()
        .flatMapToInt(it -> IntStream.rangeClosed(Math.max(it.from(), asked.firstSlot()),
            Math.min(it.to(), asked.lastSlot())))
        .sorted()
        .mapToObj(slot -> Map.entry(slot, node.engine().liveKeys(0, List.of(new SlotRange(slot, slot))).orElse(0)));
    Comparator<Map.Entry<Integer, Long>> ascending = Map.Entry.comparingByValue();
    var sorted = asked.order()
        .map(it -> counts.sorted(it == ServerCommand.ClusterSlotStats.Order.ASC ? ascending : ascending.reversed()))
        .orElse(counts);
    return RespValue.array(sorted.limit(asked.limit()).map(
        it -> RespValue.array(RespValue.integer(it.getKey()), new RespMap().put("key-count", it.getValue()).build()))
        .toList());
  }
}
