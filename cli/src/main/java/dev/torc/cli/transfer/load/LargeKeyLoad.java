package dev.torc.cli.transfer.load;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcReply;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedElement;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes one large key part by part. The next part is read while the cluster takes the one before. */
final class LargeKeyLoad {
  private static final int COMMANDS_AT_ONCE = 1_000;

  private final TorcClient client;
  private final DumpedPart.Head head;
  private final TransferReport report;
  private final List<List<Bytes>> commands = new ArrayList<>();
  private Future<List<TorcReply>> open = Future.succeededFuture(List.of());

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
      group.pending().forEach(it -> queue(words("XCLAIM", head.name(), group.name(), it.consumer(), 0, it.id(), "TIME",
          it.deliveredMillis(), "RETRYCOUNT", it.deliveries(), "FORCE", "JUSTID")));
    }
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
    commands.clear();
    await();
    open = client.transaction(next);
  }

  /** Only XCLAIM answers with an empty array, if the stream lacks the entry. An expired key lacks nothing. */
  void await() {
    var replies = ClusterAccess.await(open);
    if (head.hasExpired(SystemClock.wallMillis())) {
      return;
    }
    for (var reply : replies) {
      if (reply.kind() == TorcReply.Kind.ERROR) {
        report.problem("skipped a part of " + head + ": " + reply.asText());
      } else if (reply.kind() == TorcReply.Kind.ARRAY && reply.asList().isEmpty()) {
        report.problem("skipped a part of " + head + ": pending ids whose entries are deleted");
      }
    }
  }
}
