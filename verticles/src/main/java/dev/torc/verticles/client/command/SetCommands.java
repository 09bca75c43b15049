package dev.torc.verticles.client.command;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.KeyRequests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Commands on sets. Each member is an element of its own, so clients that add different members do not conflict. */
final class SetCommands {
  private static final Content MEMBER = Content.of(Bytes.EMPTY);

  private final ElementRequests elements;

  SetCommands(KeyRequests requests) {
    this.elements = new ElementRequests(requests, ValueType.SET);
  }

  void run(SetCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    if (!elements.isPossible(reply)) {
      return;
    }
    switch (command) {
      case SetCommand.IsMember is -> elements.read(is.key(), is.members(), by, reply,
          found -> reply.accept(is.reply(found.stream().map(Optional::isPresent).toList())));
      case SetCommand.RandomMember read -> elements.sample(read.key(), read.draw(), by, reply,
          found -> reply.accept(read.reply(names(found), elements.random())));
      case SetCommand.OfSet read -> elements.all(read.key(), by, reply,
          found -> reply.accept(read.reply(names(found), elements.random())));
      case SetCommand.Card card -> elements.count(card.key(), by, reply);
      case SetCommand.Scan scan -> elements.scan(scan.key(), scan.cursor(), scan.count(), by, reply,
          page -> scan.reply(names(page.elements()), page.cursor()));
      case SetCommand.Combine combine ->
        all(combine.keys(), by, reply, sets -> reply.accept(combine.reply(sets)));
      case SetCommand.InterCard card -> all(card.keys(), by, reply, sets -> reply.accept(card.reply(sets)));
      case SetCommand.Add add -> elements.write(add.key(), members(add.members()), by, reply,
          before -> RespValue.integer(before.stream().filter(Optional::isEmpty).count()));
      case SetCommand.Rem remove -> elements.delete(remove.key(), remove.members(), by, reply);
      case SetCommand.Pop pop -> pop(pop, by, reply);
      case SetCommand.Move move -> move(move, by, reply);
      case SetCommand.CombineStore store -> all(store.sources(), by, reply,
          sets -> elements.replace(store.destination(), members(store.operation().of(sets)), by, reply));
    }
  }

  /** Reads several sets, one after the other. */
  private void all(List<Bytes> keys, ConnectionTerms by, Consumer<RespValue> reply, Consumer<List<List<Bytes>>> then) {
    all(keys, new ArrayList<>(), by, reply, then);
  }

  private void all(List<Bytes> keys, List<List<Bytes>> sets, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<List<Bytes>>> then) {
    if (sets.size() == keys.size()) {
      then.accept(sets);
      return;
    }
    elements.all(keys.get(sets.size()), by, reply, found -> {
      sets.add(names(found));
      all(keys, sets, by, reply, then);
    });
  }

  /** Each member is removed by a strong operation, so it is returned once. Another client may be faster. */
  private void pop(SetCommand.Pop pop, ConnectionTerms by, Consumer<RespValue> reply) {
    elements.sample(pop.key(), Optional.of(pop.draw()), by, reply, found -> {
      var chosen = pop.choose(names(found), elements.random());
      if (chosen.isEmpty()) {
        reply.accept(pop.reply(List.of()));
        return;
      }
      elements.changeEach(pop.key(), chosen, new Change.Remove(Condition.ALWAYS, false), by, reply, results -> {
        var removed = new ArrayList<Bytes>();
        for (int i = 0; i < results.size(); i++) {
          if (results.get(i) instanceof ChangeResult.Done done && done.isDone()) {
            removed.add(chosen.get(i));
          }
        }
        if (removed.isEmpty()) {
          pop(pop, by, reply);
        } else {
          reply.accept(pop.reply(removed));
        }
      });
    });
  }

  /** The destination gets the member first, so a reader finds it in one of the two sets at least. */
  private void move(SetCommand.Move move, ConnectionTerms by, Consumer<RespValue> reply) {
    var member = List.of(move.member());
    elements.read(move.source(), member, by, reply,
        found -> elements.read(move.destination(), member, by, reply, there -> {
          if (found.getFirst().isEmpty() || move.source().equals(move.destination())) {
            reply.accept(found.getFirst().isEmpty() ? RespValue.ZERO : RespValue.ONE);
          } else if (there.getFirst().isPresent()) {
            elements.delete(move.source(), member, by, reply);
          } else {
            elements.write(move.destination(), members(member), by, added -> {
              if (added instanceof RespValue.Error) {
                reply.accept(added);
              } else {
                elements.delete(move.source(), member, by, reply);
              }
            }, before -> RespValue.ONE);
          }
        }));
  }

  private static List<Bytes> names(List<ElementRequests.Found> found) {
    return found.stream().map(ElementRequests.Found::name).toList();
  }

  private static LinkedHashMap<Bytes, Content> members(List<Bytes> names) {
    var members = new LinkedHashMap<Bytes, Content>();
    names.forEach(name -> members.put(name, MEMBER));
    return members;
  }
}
