package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Sibling;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.reply.ValueReplies;
import dev.torc.verticles.client.request.ExpiryTime;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.client.session.ConnectionTerms;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** GET, SET, MGET, MSET, EXISTS, and increments of counters that merge. Each key is one request to the coordinator. */
final class PlainCommands {
  private static final Bytes GET = Bytes.of("GET");
  private static final Bytes EXISTS = Bytes.of("EXISTS");

  private final KeyRequests requests;

  PlainCommands(KeyRequests requests) {
    this.requests = requests;
  }

  /** Whether it is plain at each level but STRONG, whatever the policies of its keys are. */
  static boolean isPlain(Command command) {
    return command instanceof DataCommand.Get || command instanceof DataCommand.Set
        || command instanceof DataCommand.MGet || command instanceof DataCommand.MSet
        || command instanceof DataCommand.Exists;
  }

  /**
   * @param onHash instead of a reply, gets the words of a command that has found a hash. All its fields may have
   *   expired, and its root does not show that
   */
  void run(Command command, ConnectionTerms by, Consumer<RespValue> reply, Consumer<List<Bytes>> onHash) {
    switch (command) {
      case DataCommand.Get get -> get(get, by, reply, onHash);
      case DataCommand.Set set -> set(set, by, reply);
      case DataCommand.MGet get -> requests.sendAll(get.keys().stream().map(key -> requests.read(key, by)).toList(), by,
          reply, PlainCommands::values);
      case DataCommand.MSet set -> setAll(set, by, reply);
      case DataCommand.Exists exists -> exists(exists, by, reply, onHash);
      case StrongCommand.Add add ->
        requests.send(requests.add(add.key(), add.by(), by), by, reply, ValueReplies::sum);
      default -> throw new IllegalArgumentException("not plain: " + command);
    }
  }

  void get(DataCommand.Get get, ConnectionTerms by, Consumer<RespValue> reply, Consumer<List<Bytes>> onHash) {
    requests.ask(requests.read(get.key(), by), by, outcome -> {
      if (!(outcome instanceof Outcome.Found found)) {
        reply.accept(OutcomeReplies.error(outcome));
        return;
      }
      var latest = ValueReplies.latest(found);
      if (latest.isEmpty() || !latest.get().content().isCollection()) {
        reply.accept(ValueReplies.bulk(latest));
      } else if (typeOf(latest.get()) == ValueType.HASH) {
        onHash.accept(List.of(GET, get.key()));
      } else {
        reply.accept(RespValue.error(Errors.WRONG_TYPE));
      }
    });
  }

  void set(DataCommand.Set set, ConnectionTerms by, Consumer<RespValue> reply) {
    var content = Content.of(set.value(), ExpiryTime.at(set.expiry()));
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
      Consumer<List<Bytes>> onHash) {
    requests.readFacts(exists.keys(), by, found -> ValueReplies.latest(found).map(PlainCommands::typeOf), reply,
        types -> {
          if (types.contains(Optional.of(ValueType.HASH))) {
            onHash.accept(Stream.concat(Stream.of(EXISTS), exists.keys().stream()).toList());
          } else {
            reply.accept(RespValue.integer(types.stream().filter(Optional::isPresent).count()));
          }
        });
  }

  private static ValueType typeOf(Sibling sibling) {
    return sibling.content().collection().type();
  }

  /** A collection reads as nil. */
  private static RespValue values(Outcome[] outcomes) {
    var values = new ArrayList<RespValue>(outcomes.length);
    for (var outcome : outcomes) {
      values.add(
          ValueReplies.bulk(ValueReplies.latest((Outcome.Found) outcome).filter(it -> !it.content().isCollection())));
    }
    return RespValue.array(values);
  }
}
