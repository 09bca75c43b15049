package dev.torc.cli.transfer.load;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcReply;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ProducerLimits;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedElement;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes one large key part by part. The next part is read while the cluster takes the one before. */
final class LargeKeyLoad {
  private static final int COMMANDS_AT_ONCE = 1_000;

  private final TorcClient client;
  private final DumpedPart.Head head;
  private final TransferReport report;
  private final List<List<Bytes>> commands = new ArrayList<>();
  private Future<List<TorcReply>> open = Future.succeededFuture(List.of());
  /** The names of the commands that {@link #open} answers. */
  private List<String> openNames = List.of();

  LargeKeyLoad(TorcClient client, DumpedPart.Head head, TransferReport report) {
    this.client = client;
    this.head = head;
    this.report = report;
  }

  void delete() {
    queue(words("DEL", head.name()));
    send();
    await();
  }

  void add(DumpedPart part) {
    if (part.content() instanceof DumpPayload.Content.Elements collection) {
      addElements(collection);
    } else {
      var stream = (DumpedStream) part.content();
      if (part.isFirst() && stream.entries().isEmpty()) {
        // No XADD creates this key, and XSETID needs it.
        queue(words("XGROUP", "CREATE", head.name(), "first", 0, "MKSTREAM"));
        queue(words("XGROUP", "DESTROY", head.name(), "first"));
      }
      stream.entries().forEach(entry -> queue(join(words("XADD", head.name(), entry.id()), entry.fields().stream())));
      if (part.isLast()) {
        addState(stream);
      }
    }
    send();
  }

  private void addElements(DumpPayload.Content.Elements collection) {
    var elements = collection.elements();
    queue(switch (collection.type()) {
      case LIST -> join(words("RPUSH", head.name()), elements.stream().map(DumpedElement::value));
      case SET -> join(words("SADD", head.name()), elements.stream().map(DumpedElement::name));
      case SORTED_SET -> join(words("ZADD", head.name()), elements.stream()
          .flatMap(
              it -> Stream.of(Bytes.of(new RespValue.DoubleReply(StoredScore.read(it.value())).text()), it.name())));
      default -> join(words("HSET", head.name()), elements.stream().flatMap(it -> Stream.of(it.name(), it.value())));
    });
    elements.stream().filter(it -> it.expiresAtMillis() != 0)
        .forEach(it -> queue(words("HPEXPIREAT", head.name(), it.expiresAtMillis(), "FIELDS", 1, it.name())));
  }

  private void addState(DumpedStream stream) {
    queue(words("XSETID", head.name(), stream.lastId(), "ENTRIESADDED", stream.added(), "MAXDELETEDID",
        stream.maxDeletedId()));
    for (var group : stream.groups()) {
      queue(words("XGROUP", "CREATE", head.name(), group.name(), group.lastId(), "ENTRIESREAD", group.entriesRead()));
      group.consumers().forEach(it -> queue(words("XGROUP", "CREATECONSUMER", head.name(), group.name(), it.name())));
      addPending(group);
    }
    addProducers(stream.producers());
  }

  /** The released entries come last, in the order of their release. */
  private void addPending(DumpedStream.Group group) {
    var released = new LinkedHashMap<StreamId, Long>();
    group.released().forEach(id -> released.put(id, 0L));
    for (var it : group.pending()) {
      if (released.containsKey(it.id())) {
        released.put(it.id(), it.deliveries());
      } else {
        queue(words("XCLAIM", head.name(), group.name(), it.consumer(), 0, it.id(), "TIME", it.deliveredMillis(),
            "RETRYCOUNT", it.deliveries(), "FORCE", "JUSTID"));
      }
    }
    released.forEach((id, deliveries) -> queue(
        words("XNACK", head.name(), group.name(), "FAIL", "IDS", 1, id, "RETRYCOUNT", deliveries, "FORCE")));
  }

  /** The limits come first, because XCFGSET drops all messages. Messages that have expired are left out. */
  private void addProducers(DumpedStream.Producers producers) {
    var limits = producers.limits();
    if (!limits.equals(ProducerLimits.DEFAULT)) {
      queue(words("XCFGSET", head.name(), "IDMP-DURATION", limits.durationSeconds(), "IDMP-MAXSIZE",
          limits.maxMessages()));
    }
    var expired = new StreamId(SystemClock.wallMillis() - 1_000 * limits.durationSeconds(), 0);
    producers.messages().stream().filter(it -> it.id().isAfter(expired))
        .forEach(it -> queue(words("XIDMPRECORD", head.name(), it.producer(), it.name(), it.id())));
  }

  private static List<Bytes> join(List<Bytes> first, Stream<Bytes> rest) {
    return Stream.concat(first.stream(), rest).toList();
  }

  private void queue(List<Bytes> command) {
    if (commands.size() == COMMANDS_AT_ONCE) {
      send();
    }
    commands.add(command);
  }

  /** Each transaction sets the expiry. A continued import skips a key that has expired, so no part may outlive it. */
  private void send() {
    if (head.expiresAtMillis() != 0) {
      commands.add(words("PEXPIREAT", head.name(), head.expiresAtMillis()));
    }
    var next = commands.stream().map(ClusterAccess::command).toList();
    var names = commands.stream().map(words -> words.getFirst().text()).toList();
    commands.clear();
    await();
    openNames = names;
    open = client.transaction(next);
  }

  /** An expired key lacks nothing. */
  void await() {
    var replies = ClusterAccess.await(open);
    if (head.hasExpired(SystemClock.wallMillis())) {
      return;
    }
    for (int i = 0; i < replies.size(); i++) {
      loss(openNames.get(i), replies.get(i))
          .ifPresent(what -> report.problem("skipped a part of " + head + ": " + what));
    }
  }

  /** XCLAIM, XNACK and XIDMPRECORD need the entry that they name. */
  private static Optional<String> loss(String command, TorcReply reply) {
    if (reply.kind() == TorcReply.Kind.ERROR) {
      return Optional.of(
          reply.asText().contains("No such message") ? "ids of IDMP whose entries are deleted" : reply.asText());
    }
    boolean lacksEntry = switch (command) {
      case "XCLAIM" -> reply.asList().isEmpty();
      case "XNACK" -> reply.asLong() == 0;
      default -> false;
    };
    return lacksEntry ? Optional.of("pending ids whose entries are deleted") : Optional.empty();
  }
}
