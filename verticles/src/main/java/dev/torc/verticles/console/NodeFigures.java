package dev.torc.verticles.console;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.Warnings;
import dev.torc.verticles.client.meter.HotKeys.HotKey;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one node reports to the node that serves the console. Counts are those since the start of the node. The page
 * makes rates of them, so no node keeps a history.
 *
 * @param steadyMillis when they were taken, by a clock of that node
 * @param repairs records that reads, hints, anti-entropy and catching up have brought to a replica
 * @param hints records that the node holds for others
 * @param durations how many commands took up to each time in microseconds, and longer than the time before it
 * @param warnings the {@linkplain Warnings#local local} ones
 * @param syncMicros how long its recent syncs took; 0 if that is not known
 * @param roundTripsMicros to its live peers, or to some of each zone
 * @param details from format 7 on
 */
public record NodeFigures(NodeId node, long startedAtMillis, long steadyMillis, long requests, long errors,
    long repairs,
    long hints, long clients, List<Map.Entry<Long, Long>> durations, List<HotKey> hotKeys, List<String> warnings,
    long syncMicros, List<Map.Entry<NodeId, Long>> roundTripsMicros, Optional<Details> details) {

  /**
   * @param slotsBehind in which the node is still catching up
   * @param hints by the node for which they wait
   */
  public record Details(int httpPort, boolean hasHttps, int slotsBehind, List<Map.Entry<NodeId, Long>> hints) {
    private static Details of(NodeState node) {
      return new Details(node.config().httpPort(), node.config().tls().hasHttps(), node.upkeep().catchUp().pending(),
          node.hints().tally().owners().stream().map(owed -> Map.entry(owed.owner(), owed.hints())).toList());
    }

    private void write(ByteWriter out) {
      out.varint(httpPort).bool(hasHttps).varint(slotsBehind).all(hints, NodeFigures::writeCount);
    }

    private static Details read(ByteReader in) {
      return new Details(in.intVarint(), in.bool(), in.intVarint(), in.all(NodeFigures::readCount));
    }
  }

  /** It reads only counters, so an event loop may call it. */
  public static NodeFigures of(NodeState node) {
    var meters = node.meters();
    long repairs = Stream
        .of(Effect.Event.REPAIRED_BEFORE_ANSWER, Effect.Event.REPAIRED_BEHIND, Effect.Event.HINT_REPLAYED)
        .mapToLong(node.events()::of).sum() + node.rounds().repaired() + node.upkeep().catchUp().records();
    return new NodeFigures(node.view().self().id(), node.startedAtMillis(), SystemClock.now().steadyMillis(),
        meters.processed(), meters.errors(), repairs,
        node.hints().tally().owners().stream().mapToLong(Owed::hints).sum(),
        node.clients().open(), List.copyOf(meters.allDurations().entrySet()),
        meters.hotKeys().hottest(SystemClock.steadyWallMillis()), Warnings.local(node),
        node.engine().syncs().recentMicros(), node.shared().links().roundTripsMicros(),
        node.view().format() > Format.SIXTH ? Optional.of(Details.of(node)) : Optional.empty());
  }

  public Bytes encoded() {
    var all = new ByteWriter(256).i64(node.value()).i64(startedAtMillis).i64(steadyMillis).varint(requests)
        .varint(errors).varint(repairs).varint(hints).varint(clients)
        .all(durations, (bucket, out) -> out.varint(bucket.getKey()).varint(bucket.getValue()))
        .all(hotKeys, (key, out) -> out.u8(key.database()).bytes(key.name()).bool(key.isCut())
            .i64(Double.doubleToLongBits(key.requestsPerSecond())).i64(Double.doubleToLongBits(key.share())))
        .all(warnings, (warning, out) -> out.text(warning)).varint(syncMicros)
        .all(roundTripsMicros, NodeFigures::writeCount);
    details.ifPresent(it -> it.write(all));
    return Bytes.of(all.toArray());
  }

  public static NodeFigures decode(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    return new NodeFigures(new NodeId(in.i64()), in.i64(), in.i64(), in.varint(), in.varint(), in.varint(), in.varint(),
        in.varint(), in.all(bucket -> Map.entry(bucket.varint(), bucket.varint())),
        in.all(key -> new HotKey(key.u8(), key.bytes(), key.bool(), Double.longBitsToDouble(key.i64()),
            Double.longBitsToDouble(key.i64()))),
        in.all(ByteReader::text), in.varint(),
        in.all(NodeFigures::readCount), in.remaining() > 0 ? Optional.of(Details.read(in)) : Optional.empty());
  }

  private static void writeCount(Map.Entry<NodeId, Long> ofNode, ByteWriter out) {
    out.i64(ofNode.getKey().value()).varint(ofNode.getValue());
  }

  private static Map.Entry<NodeId, Long> readCount(ByteReader in) {
    return Map.entry(new NodeId(in.i64()), in.varint());
  }
}
