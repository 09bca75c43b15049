package dev.torc.cluster.path;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ValueReplies;
import dev.torc.commands.run.Lookups;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Consumer;

/** GET, SET, MGET, MSET, EXISTS, and increments of counters that merge. Each key is one request to the coordinator. */
final class PlainCommands {
  private final KeyRequests requests;
  private final WholeStrings strings;

  PlainCommands(KeyRequests requests) {
    this.requests = requests;
    this.strings = new WholeStrings(requests);
  }

  /**
   * @param onHash instead of a reply, runs if the command has found a hash. All its fields may have expired, and its
   *   root does not show that
   */
  void run(Command command, ConnectionTerms by, Consumer<RespValue> reply, Action onHash) {
    switch (command) {
      case DataCommand.Get get -> get(get, by, reply, onHash);
      case DataCommand.Set set -> set(set, by, reply);
      case DataCommand.MGet get -> strings.gather(get.keys().stream().map(key -> requests.read(key, by)).toList(),
          false, by, outcomes -> reply.accept(OutcomeReplies.error(outcomes, false).orElseGet(() -> values(outcomes))));
      case DataCommand.MSet set -> setAll(set, by, reply);
      case DataCommand.Exists exists -> exists(exists, by, reply, onHash);
      case StrongCommand.Add add ->
        requests.send(requests.add(add.key(), add.by(), by), by, reply, ValueReplies::sum);
      default -> throw new IllegalArgumentException("not plain: " + command);
    }
  }

  private void get(DataCommand.Get get, ConnectionTerms by, Consumer<RespValue> reply, Action onHash) {
    strings.read(requests.read(get.key(), by), false, by, read -> {
      var outcome = ValueReplies.certain(read, Selected.NONE);
      if (!(outcome instanceof Outcome.Found found)) {
        reply.accept(OutcomeReplies.error(outcome));
        return;
      }
      var latest = ValueReplies.latest(found, requests.loop());
      if (latest.isPresent() && latest.get().content().collection().type() == ValueType.HASH) {
        onHash.run();
        return;
      }
      onLookups(latest.isPresent() ? 1 : 0, 1);
      reply.accept(latest.isEmpty() || latest.get().content().isString()
          ? ValueReplies.bulk(latest)
          : RespValue.error(Errors.WRONG_TYPE));
    });
  }

  private void set(DataCommand.Set set, ConnectionTerms by, Consumer<RespValue> reply) {
    var content = Content.of(set.value(), requests.expiresAt(set.expiry()));
    requests.send(requests.put(set.key(), content, set.expiry() instanceof Expiry.KeepTtl, by), by, reply,
        outcome -> RespValue.OK);
  }

  private void setAll(DataCommand.MSet mset, ConnectionTerms by, Consumer<RespValue> reply) {
    var values = new LinkedHashMap<Bytes, Bytes>();
    mset.entries().forEach(entry -> values.put(entry.key(), entry.value()));
    var writes = new ArrayList<Request>(values.size());
    values.forEach((key, value) -> writes.add(requests.put(key, Content.of(value), false, by)));
    requests.sendAll(writes, by, reply, outcomes -> RespValue.OK);
  }

  private void exists(DataCommand.Exists exists, ConnectionTerms by, Consumer<RespValue> reply,
      Action onHash) {
    requests.readFacts(exists.keys(), by, found -> ValueReplies.type(found, requests.loop()), reply,
        types -> {
          if (types.contains(Optional.of(ValueType.HASH))) {
            onHash.run();
          } else {
            int found = (int) types.stream().filter(Optional::isPresent).count();
            onLookups(found, types.size());
            reply.accept(RespValue.integer(found));
          }
        });
  }

  /** A collection or a document reads as nil. */
  private RespValue values(Outcome[] outcomes) {
    var values = new ArrayList<RespValue>(outcomes.length);
    for (var outcome : outcomes) {
      if (ValueReplies.certain(outcome, Selected.NONE) instanceof Outcome.Refused unknown) {
        return OutcomeReplies.error(unknown);
      }
      var latest = ValueReplies.latest((Outcome.Found) outcome, requests.loop());
      onLookups(latest.isPresent() ? 1 : 0, 1);
      values.add(ValueReplies.bulk(latest.filter(it -> it.content().isString())));
    }
    return RespValue.array(values);
  }

  private void onLookups(int hits, int keys) {
    requests.events().onLookups(new Lookups(hits, keys - hits));
  }
}
