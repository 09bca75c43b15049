package dev.torc.verticles.client.command;

import static dev.torc.protocol.resp.RespValue.bulk;

import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Explained.Copy;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.reply.LocalEnd;
import dev.torc.verticles.client.reply.NodeNames;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.loop.CoordinatorShell;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * KV.EXPLAIN: the place of a key, and what each of its replicas holds. The reply consists of maps, so a client can
 * ignore fields that it does not know.
 */
public final class ExplainCommand {
  private static final int MOST_VALUE_BYTES = 64;

  private final CoordinatorShell shell;
  private final Requirements requirements;
  private final Supplier<ClusterView> view;

  public ExplainCommand(CoordinatorShell shell, Requirements requirements, Supplier<ClusterView> view) {
    this.shell = shell;
    this.requirements = requirements;
    this.view = view;
  }

  public void run(KvCommand.Explain explain, ConnectionTerms by, LocalEnd end, Consumer<RespValue> reply) {
    var key = by.key(explain.key());
    var terms = requirements.of(explain.key(), by.levels()).read();
    shell.request(new Request.Explain(key, terms), outcome -> {
      if (!(outcome instanceof Outcome.Explained explained)) {
        reply.accept(OutcomeReplies.error(outcome));
        return;
      }
      var current = view.get();
      int wanted = terms.replicas() == 0 ? current.ring().replicas() : terms.replicas();
      long now = shell.turn().wallMillis();
      reply.accept(RespValue.map(bulk("slot"), RespValue.integer(key.slot()),
          bulk("n"), RespValue.integer(wanted),
          bulk("epoch"), bulk(String.format("%016x", current.ring().digest())),
          bulk("replicas"), RespValue.array(explained.replicas().stream()
              .map(copy -> copy(copy, current, end, now)).toList())));
    });
  }

  private static RespValue copy(Copy copy, ClusterView view, LocalEnd end, long now) {
    var member = view.member(copy.node());
    return RespValue.map(bulk("node"), bulk(member.map(Member::name).orElse(copy.node().toString())),
        bulk("address"), member.map(known -> bulk(NodeNames.host(known, view.self(), end) + ":"
            + known.clientPort())).orElse(RespValue.NIL),
        bulk("state"), bulk(copy.isUp() ? "up" : "down"),
        bulk("error"), copy.error().isEmpty() ? RespValue.NIL : bulk(copy.error()),
        bulk("version"), copy.version().map(ExplainCommand::version).orElse(RespValue.NIL),
        bulk("siblings"), copy.record().map(record -> siblings(record, now)).orElse(RespValue.NIL),
        bulk("in_sync"), RespValue.integer(copy.inSync() ? 1 : 0));
  }

  private static RespValue version(VersionVector version) {
    var entries = new ArrayList<RespValue>(version.size());
    for (int i = 0; i < version.size(); i++) {
      entries.add(bulk(new Dot(version.actorAt(i), version.hlcAt(i)).toString()));
    }
    return RespValue.array(entries);
  }

  /**
   * The latest comes first. Tombstones are included, because this is what the replica holds, not what a read returns.
   */
  private static RespValue siblings(StoredRecord record, long now) {
    return RespValue.array(record.ranked().reversed().stream().map(sibling -> sibling(sibling, now)).toList());
  }

  private static RespValue sibling(Sibling sibling, long now) {
    var content = sibling.content();
    boolean live = content.isLive(now);
    return RespValue.map(bulk("value"), live ? bulk(cut(content.value())) : RespValue.NIL,
        bulk("length"), RespValue.integer(live ? content.value().size() : 0),
        bulk("ttl"), RespValue.integer(live && content.expiresAtMillis() != Content.NEVER
            ? content.expiresAtMillis() - now
            : -1),
        bulk("written"), RespValue.integer(Hlc.millis(sibling.dot().hlc())),
        bulk("dot"), bulk(sibling.dot().toString()));
  }

  private static Bytes cut(Bytes value) {
    return value.size() <= MOST_VALUE_BYTES
        ? value
        : Bytes.of(Arrays.copyOf(value.array(), MOST_VALUE_BYTES));
  }
}
