package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.Level;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.SortedSetCommand.End;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Commands that remove elements from an end of a list or a sorted set, and may wait for them. */
final class PopCommands {
  private final KeyRequests requests;
  private final Optional<Waits> waits;
  private final ElementRequests lists;
  private final ElementRequests sortedSets;

  /**
   * What a command wants.
   *
   * @param keys that are tried in this order
   * @param waitMillis 0 without a limit; empty if the command does not wait
   * @param made makes the reply from what was removed
   * @param nothing the reply if no key has an element
   */
  record Wanted(ValueType type, List<Bytes> keys, boolean isReversed, long count, Optional<Request.Destination> to,
      OptionalLong waitMillis, BiFunction<Bytes, List<ElementWrite>, RespValue> made, RespValue nothing) {}

  PopCommands(KeyRequests requests, Optional<Waits> waits) {
    this.requests = requests;
    this.waits = waits;
    this.lists = new ElementRequests(requests, ValueType.LIST);
    this.sortedSets = new ElementRequests(requests, ValueType.SORTED_SET);
  }

  /** A program never waits. */
  private Command inContext(Command command) {
    return waits.isPresent() ? command : BlockingCommand.inTransaction(command);
  }

  void run(ListCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (inContext(command)) {
      case ListCommand.Pop pop when pop.count().orElse(1) == 0 -> lists.count(pop.key(), by,
          length -> reply.accept(length instanceof RespValue.Int it ? pop.reply(List.of(), it.value() > 0) : length));
      case ListCommand.Pop pop -> run(list(List.of(pop.key()), pop.side(), pop.count().orElse(1), OptionalLong.empty(),
          (key, removed) -> pop.reply(removed, true), pop.reply(List.of(), false)), by, reply);
      case ListCommand.MPop pop ->
        run(list(pop.keys(), pop.side(), pop.count(), pop.waitMillis(), pop::reply, ListCommand.MPop.NOTHING), by,
            reply);
      case ListCommand.BlockingPop pop -> run(list(pop.keys(), pop.side(), 1, pop.waitMillis(),
          (key, removed) -> pop.reply(key, removed.getFirst()), ListCommand.BlockingPop.NOTHING), by, reply);
      case ListCommand.Move move -> {
        var push = new Request.Push(move.to(), requests.random().nextLong());
        run(new Wanted(ValueType.LIST, List.of(move.source()), move.from() == Side.RIGHT, 1,
            Optional.of(new Request.Destination(by.key(move.destination()), push)), move.waitMillis(),
            (key, removed) -> RespValue.bulk(removed.getFirst().content().value()), move.nothing()), by, reply);
      }
      default -> throw new IllegalArgumentException("removes nothing: " + command);
    }
  }

  private static Wanted list(List<Bytes> keys, Side side, long count, OptionalLong waitMillis,
      BiFunction<Bytes, List<Bytes>, RespValue> made, RespValue nothing) {
    return new Wanted(ValueType.LIST, keys, side == Side.RIGHT, count, Optional.empty(), waitMillis,
        (key, removed) -> made.apply(key, removed.stream().map(it -> it.content().value()).toList()), nothing);
  }

  void run(SortedSetCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (inContext(command)) {
      case SortedSetCommand.Pop pop when pop.count().orElse(1) == 0 -> sortedSets.count(pop.key(), by,
          size -> reply.accept(size instanceof RespValue.Int ? pop.reply(List.of()) : size));
      case SortedSetCommand.Pop pop -> run(sortedSet(List.of(pop.key()), pop.end(), pop.count().orElse(1),
          OptionalLong.empty(), (key, removed) -> pop.reply(removed), pop.reply(List.of())), by, reply);
      case SortedSetCommand.MPop pop -> run(sortedSet(pop.keys(), pop.end(), pop.count(), pop.waitMillis(), pop::reply,
          SortedSetCommand.MPop.NOTHING), by, reply);
      case SortedSetCommand.BlockingPop pop -> run(sortedSet(pop.keys(), pop.end(), 1, pop.waitMillis(),
          (key, removed) -> pop.reply(key, removed.getFirst()), SortedSetCommand.BlockingPop.NOTHING), by, reply);
      default -> throw new IllegalArgumentException("removes nothing: " + command);
    }
  }

  private static Wanted sortedSet(List<Bytes> keys, End end, long count, OptionalLong waitMillis,
      BiFunction<Bytes, List<ScoredMember>, RespValue> made, RespValue nothing) {
    return new Wanted(ValueType.SORTED_SET, keys, end == End.MAX, count, Optional.empty(), waitMillis,
        (key, removed) -> made.apply(key, removed.stream().map(PopCommands::member).toList()), nothing);
  }

  private static ScoredMember member(ElementWrite removed) {
    return new ScoredMember(Element.name(removed.id()), StoredScore.read(removed.content().value()));
  }

  private void run(Wanted wanted, ConnectionTerms by, Consumer<RespValue> reply) {
    if (!lists.isPossible(reply)) {
      return;
    }
    tryEach(wanted, wanted.keys, by, result -> {
      if (wanted.waitMillis.isEmpty() || result.reply.isPresent() && !result.isTemporary()) {
        reply.accept(result.reply.orElse(wanted.nothing));
      } else {
        waits.orElseThrow().begin(wanted, (keys, then) -> tryEach(wanted, keys, by, then), by, reply);
      }
    });
  }

  /**
   * What an attempt has found.
   *
   * @param key of the element that was removed; empty if there was none
   * @param reply empty if no key has an element
   * @param refused why nothing was removed, if the reply is such an error
   */
  record Result(Optional<Bytes> key, Optional<RespValue> reply, boolean hasMore, Optional<Reason> refused) {
    private static final Result NOTHING = new Result(Optional.empty(), Optional.empty(), false,
        Optional.empty());

    /** The nodes that the command needs may come back. */
    private boolean isTemporary() {
      return refused.filter(why -> why.isOfOneNode() || why == Reason.CONTENTION).isPresent();
    }
  }

  private void tryEach(Wanted wanted, List<Bytes> keys, ConnectionTerms by, Consumer<Result> then) {
    if (keys.isEmpty()) {
      then.accept(Result.NOTHING);
      return;
    }
    var key = keys.getFirst();
    requests.ask(new Request.Pop(by.key(key), wanted.type, wanted.isReversed,
        (int) Math.min(wanted.count, Integer.MAX_VALUE), wanted.to, requests.levels().strong(key)), by, outcome -> {
          if (!(outcome instanceof Outcome.Popped popped)) {
            onError(wanted, key, outcome, by, then);
          } else if (popped.elements().isEmpty()) {
            tryEach(wanted, keys.subList(1, keys.size()), by, then);
          } else {
            then.accept(new Result(Optional.of(key), Optional.of(wanted.made.apply(key, popped.elements())),
                popped.hasMore(), Optional.empty()));
          }
        });
  }

  /**
   * As in Redis, a client waits on if its key has another type. But if an element has come and cannot be moved to a
   * destination of another type, that ends the command. The next client that waits gets the element.
   */
  private void onError(Wanted wanted, Bytes key, Outcome outcome, ConnectionTerms by, Consumer<Result> then) {
    var error = Optional.of(OutcomeReplies.error(outcome));
    var refused = outcome instanceof Outcome.Refused it ? Optional.of(it.reason()) : Optional.<Reason>empty();
    if (wanted.to.isEmpty() || refused.filter(reason -> reason == Reason.WRONG_TYPE).isEmpty()) {
      then.accept(new Result(Optional.empty(), error, false, refused));
      return;
    }
    requests.ask(new Request.Read(wanted.to.get().key(), Level.QUORUM), by, read -> {
      boolean isOfDestination = read instanceof Outcome.Found found
          && found.record().isOfOtherType(ValueType.LIST, SystemClock.wallMillis());
      then.accept(isOfDestination
          ? new Result(Optional.of(key), error, true, Optional.empty())
          : new Result(Optional.empty(), error, false, refused));
    });
  }
}
