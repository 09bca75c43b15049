package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.ElementRequests.Span;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.reply.ValueReplies;
import dev.torc.verticles.client.request.KeyRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads collections for commands that accept several types. */
final class MixedReads {
  private final KeyRequests requests;
  private final ElementRequests sets;
  private final ElementRequests sortedSets;
  private final ElementRequests lists;

  MixedReads(KeyRequests requests) {
    this.requests = requests;
    this.sets = new ElementRequests(requests, ValueType.SET);
    this.sortedSets = new ElementRequests(requests, ValueType.SORTED_SET);
    this.lists = new ElementRequests(requests, ValueType.LIST);
  }

  ElementRequests lists() {
    return lists;
  }

  /** @param then gets the type of each key; empty for one that does not exist */
  void types(List<Bytes> keys, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<Optional<ValueType>>> then) {
    requests.readFacts(keys, by, MixedReads::type, reply, then);
  }

  private static Optional<ValueType> type(Outcome outcome) {
    return ValueReplies.latest((Outcome.Found) outcome).map(sibling -> sibling.content().collection().type());
  }

  /** Reads sets and sorted sets, one after the other. A member of a plain set has the score 1. */
  void members(List<Bytes> keys, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<List<ScoredMember>>> then) {
    types(keys, by, reply, types -> {
      if (types.stream().flatMap(Optional::stream).allMatch(it -> it == ValueType.SET || it == ValueType.SORTED_SET)) {
        members(keys, types, new ArrayList<>(keys.size()), by, reply, then);
      } else {
        reply.accept(RespValue.error(Errors.WRONG_TYPE));
      }
    });
  }

  private void members(List<Bytes> keys, List<Optional<ValueType>> types, List<List<ScoredMember>> read,
      ConnectionTerms by, Consumer<RespValue> reply, Consumer<List<List<ScoredMember>>> then) {
    int next = read.size();
    if (next == keys.size()) {
      then.accept(read);
      return;
    }
    boolean isSet = types.get(next).filter(type -> type == ValueType.SET).isPresent();
    (isSet ? sets : sortedSets).all(keys.get(next), by, reply, found -> {
      read.add(isSet
          ? found.stream().map(it -> new ScoredMember(it.name(), 1)).toList()
          : MemberReads.members(found));
      members(keys, types, read, by, reply, then);
    });
  }

  /** @param then gets the type, and the members by score, or the items of a list */
  void sortable(Bytes key, ConnectionTerms by, Consumer<RespValue> reply,
      BiConsumer<ValueType, List<Bytes>> then) {
    types(List.of(key), by, reply, types -> {
      var type = types.getFirst().orElse(ValueType.LIST);
      switch (type) {
        case SET -> sets.all(key, by, reply, found -> then.accept(type, names(found)));
        case SORTED_SET -> sortedSets.inOrder(key, Span.ALL, by, reply, found -> then.accept(type, names(found)));
        case LIST -> lists.inOrder(key, Span.ALL, by, reply,
            found -> then.accept(type, found.stream().map(it -> it.content().value()).toList()));
        case STRING, HASH -> reply.accept(RespValue.error(Errors.WRONG_TYPE));
      }
    });
  }

  private static List<Bytes> names(List<ElementRequests.Found> found) {
    return found.stream().map(ElementRequests.Found::name).toList();
  }
}
