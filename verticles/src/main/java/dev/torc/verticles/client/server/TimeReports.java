package dev.torc.verticles.client.server;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.meter.SlowCommand;
import dev.torc.verticles.client.meter.SlowLog;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** SLOWLOG, KV.SLOWLOG and LATENCY HISTOGRAM. */
public final class TimeReports {
  private final NodeState node;

  /** An entry of the slow log, with the name of its node. */
  public record AtNode(String node, SlowCommand entry) {}

  public TimeReports(NodeState node) {
    this.node = node;
  }

  /** @param count negative for all */
  RespValue slowLog(long count, User user) {
    return RespValue.array(node.meters().slowLog().latest(count < 0 ? Long.MAX_VALUE : count).stream()
        .map(entry -> RespValue.array(RespValue.integer(entry.id()), RespValue.integer(entry.endedAtMillis() / 1_000),
            RespValue.integer(entry.times().micros()), words(entry, user), RespValue.bulk(entry.address()),
            RespValue.bulk(entry.name())))
        .toList());
  }

  void slowLogOfCluster(int count, User user, Vertx vertx, Consumer<RespValue> reply) {
    ofCluster(count, SlowLog.Order.LATEST, vertx,
        entries -> reply.accept(RespValue.array(entries.stream().map(it -> details(it, user)).toList())));
  }

  /** The first slow commands of all nodes. Before format 7, a node sends its latest ones for each order. */
  public void ofCluster(int count, SlowLog.Order order, Vertx vertx, Consumer<List<AtNode>> result) {
    var out = new ByteWriter(3).varint(count);
    var question = Bytes.of((node.view().format() > Format.SIXTH ? out.u8(order.ordinal()) : out).toArray());
    Consumer<List<Bytes>> merge = answers -> result.accept(
        Stream.concat(Stream.of(answer(question)), answers.stream()).flatMap(TimeReports::entries)
            .sorted(Comparator.comparing(AtNode::entry, order.comparator())).limit(count).toList());
    node.clients().polls().ask(PeerMessage.Subject.SLOW_LOG, question, node.shared(), vertx, merge);
  }

  /** The entries of this node, for the node that answers KV.SLOWLOG or serves the console. */
  public Bytes answer(Bytes question) {
    var in = new ByteReader(question.array());
    int count = in.intVarint();
    var entries = switch (in.remaining() > 0 ? in.oneOf(SlowLog.Order.values()) : SlowLog.Order.LATEST) {
      case LATEST -> node.meters().slowLog().latest(count);
      case SLOWEST -> node.meters().slowLog().slowest(count, node.wallMillis());
    };
    return Bytes.of(new ByteWriter(256).text(node.config().name()).all(entries, SlowCommand::write).toArray());
  }

  private static Stream<AtNode> entries(Bytes answer) {
    var in = new ByteReader(answer.array());
    var name = in.text();
    return in.all(SlowCommand::read).stream().map(entry -> new AtNode(name, entry));
  }

  private static RespValue details(AtNode at, User user) {
    var times = at.entry.times();
    var fields = new RespMap();
    fields.put("node", at.node);
    fields.put("id", at.entry.id());
    fields.put("time_ms", at.entry.endedAtMillis());
    fields.put("command", words(at.entry, user));
    fields.put("client", at.entry.address());
    fields.put("client_name", RespValue.bulk(at.entry.name()));
    fields.put("total_usec", times.micros());
    fields.put("queue_usec", times.queueMicros());
    fields.put("execution_usec", times.executionMicros());
    fields.put("replicas_usec", times.replicasMicros());
    fields.put("disk_usec", times.diskMicros());
    fields.put("retries_usec", times.retryMicros());
    fields.put("retries", times.retries());
    return fields.build();
  }

  private static RespValue words(SlowCommand entry, User user) {
    return RespValue.bulks(entry.command().wordsFor(user));
  }

  /** @param names empty for all. A container stands for its subcommands */
  RespValue histograms(List<Bytes> names) {
    var wanted = names.stream().map(CommandTable::findFullName).filter(Objects::nonNull).map(CommandSpec::name)
        .collect(Collectors.toSet());
    var histograms = new RespMap();
    node.meters().durations().forEach((name, durations) -> {
      if (names.isEmpty() || wanted.contains(name) || wanted.contains(name.replaceFirst("[|].*", ""))) {
        histograms.put(name, histogram(durations.byDoublings()));
      }
    });
    return histograms.build();
  }

  private static RespValue histogram(Map<Long, Long> sums) {
    var buckets = sums.entrySet().stream().flatMap(it -> Stream.of(it.getKey(), it.getValue())).map(RespValue::integer)
        .toList();
    return RespValue.map(RespValue.bulk("calls"), buckets.isEmpty() ? RespValue.ZERO : buckets.getLast(),
        RespValue.bulk("histogram_usec"), new RespValue.MapReply(buckets));
  }
}
