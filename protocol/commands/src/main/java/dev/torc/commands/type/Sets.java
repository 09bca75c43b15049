package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** Commands on sets. */
public record Sets(CommandRun run) {
  public RespValue execute(SetCommand command) {
    return switch (command) {
      case SetCommand.IsMember query -> query.reply(query.members().stream().map(view(query.key())::has).toList());
      case SetCommand.Members all -> all.reply(view(all.key()).names());
      case SetCommand.RandomMember random -> random(random);
      case SetCommand.Card card -> RespValue.integer(view(card.key()).count());
      case SetCommand.Scan scan -> {
        var page = view(scan.key()).scan(scan.cursor(), scan.count());
        yield scan.reply(names(page.items()), page.next());
      }
      case SetCommand.Combine combine ->
        new RespValue.SetReply(bulks(OpenCollection.inSetOrder(combined(combine.operation(), combine.keys()))));
      case SetCommand.InterCard card ->
        Combinations.countCommon(card.keys().stream().map(this::view).toList(), card.limit());
      case SetCommand.CombineStore store -> run.store(store.destination(), ValueType.SET,
          combined(store.operation(), store.sources()), "s" + storeEvent(store.operation()));
      case SetCommand.Add add -> RespValue.integer(add(open(add.key()), add.members()));
      case SetCommand.Rem rem -> RespValue.integer(open(rem.key()).removeAll(rem.members(), "srem"));
      case SetCommand.Pop pop -> pop(pop);
      case SetCommand.Move move -> move(move);
    };
  }

  private OpenCollection view(Bytes key) {
    return run.view(key, ValueType.SET);
  }

  private OpenCollection open(Bytes key) {
    return run.open(key, ValueType.SET);
  }

  static List<Bytes> names(List<KeyElement> elements) {
    return elements.stream().map(KeyElement::name).toList();
  }

  private static List<RespValue> bulks(List<KeyElement> members) {
    return members.stream().map(member -> RespValue.bulk(member.name())).toList();
  }

  /** The name of the event, without the letter of the type. */
  static String storeEvent(SetOperation operation) {
    return switch (operation) {
      case INTERSECTION -> "interstore";
      case UNION -> "unionstore";
      case DIFFERENCE -> "diffstore";
    };
  }

  private List<KeyElement> combined(SetOperation operation, List<Bytes> keys) {
    return Combinations.of(operation, keys.stream().map(this::view).toList());
  }

  private RespValue random(SetCommand.RandomMember random) {
    var drawn = bulks(view(random.key()).draw(random.draw().orElse(new Draw(1))));
    return random.draw().isPresent() ? RespValue.array(drawn) : drawn.stream().findFirst().orElse(RespValue.NIL);
  }

  private static int add(OpenCollection set, List<Bytes> members) {
    int added = 0;
    for (var member : members) {
      if (!set.has(member)) {
        set.put(KeyElement.member(member));
        added++;
      }
    }
    if (added > 0) {
      set.emit("sadd");
    }
    return added;
  }

  private RespValue pop(SetCommand.Pop pop) {
    var set = open(pop.key());
    var drawn = names(set.draw(pop.draw()));
    set.removeAll(drawn, "spop");
    return pop.reply(drawn);
  }

  private RespValue move(SetCommand.Move move) {
    var source = open(move.source());
    if (!source.exists()) {
      return RespValue.ZERO;
    }
    var destination = open(move.destination());
    if (!source.has(move.member())) {
      return RespValue.ZERO;
    }
    if (!move.source().equals(move.destination())) {
      source.removeAll(List.of(move.member()), "srem");
      add(destination, List.of(move.member()));
    }
    return RespValue.ONE;
  }
}
