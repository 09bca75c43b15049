package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.PositionSearch;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Commands on lists. A search reads from its end of the list up to its last match. */
public record Lists(CommandRun run) {
  /** One count may be a read from another node. It costs as much as so many items of a page. */
  private static final int ITEMS_FOR_COUNT = 32;

  public RespValue execute(ListCommand command) {
    return switch (command) {
      case ListCommand.Range range -> {
        var list = view(range.key());
        var items = list.range(range.range().from(list.count()), range.range().to(list.count()));
        yield RespValue.array(items.stream().map(item -> RespValue.bulk(item.value())).toList());
      }
      case ListCommand.Index index ->
        at(view(index.key()), index.index()).map(item -> RespValue.bulk(item.value())).orElse(RespValue.NIL);
      case ListCommand.Between between -> between(between);
      case ListCommand.Position position -> positions(position);
      case ListCommand.Len length -> RespValue.integer(view(length.key()).count());
      case ListCommand.Push push -> push(push);
      case ListCommand.Insert insert -> insert(insert);
      case ListCommand.Set set -> set(set);
      case ListCommand.Trim trim -> trim(trim);
      case ListCommand.Rem rem -> {
        var list = open(rem.key());
        yield RespValue.integer(list.removeFound(list.search(rem.search()), "lrem"));
      }
      case ListCommand.Pop pop -> {
        var list = open(pop.key());
        boolean existed = list.exists();
        yield pop.reply(pop(list, pop.side(), pop.count().orElse(1)), existed);
      }
      case ListCommand.MPop pop -> firstExisting(pop.keys())
          .map(key -> pop.reply(key, pop(open(key), pop.side(), pop.count()))).orElse(ListCommand.MPop.NOTHING);
      case ListCommand.BlockingPop pop -> firstExisting(pop.keys())
          .map(key -> pop.reply(key, pop(open(key), pop.side(), 1).getFirst())).orElse(ListCommand.BlockingPop.NOTHING);
      case ListCommand.Move move -> move(move);
    };
  }

  private OpenCollection view(Bytes key) {
    return run.view(key, ValueType.LIST);
  }

  private OpenCollection open(Bytes key) {
    return run.open(key, ValueType.LIST);
  }

  /** @param index a negative number counts from the end */
  private static Optional<KeyElement> at(OpenCollection list, long index) {
    long rank = index < 0 ? list.count() + index : index;
    return rank < 0 || rank >= list.count()
        ? Optional.empty()
        : list.range((int) rank, (int) rank + 1).stream().findFirst();
  }

  private RespValue between(ListCommand.Between range) {
    var from = new SortPosition(Bytes.EMPTY, range.after()).next();
    var to = range.before().size() == 0 ? SortPosition.END : new SortPosition(Bytes.EMPTY, range.before());
    return RespValue.array(view(range.key()).between(from, to, false, 0).limit(range.count()).map(run::counted)
        .flatMap(item -> Stream.of(item.name(), item.value())).map(RespValue::bulk).toList());
  }

  /** Counts the items from each match to the next one. */
  private RespValue positions(ListCommand.Position position) {
    var list = view(position.key());
    boolean isFromRight = position.search().rank() < 0;
    var found = new ArrayList<RespValue>();
    var last = isFromRight ? SortPosition.END : SortPosition.FIRST;
    long index = isFromRight ? list.count() : 0;
    var matches = list.search(position.search());
    var passed = passIfDense(list, matches, isFromRight);
    for (var item : matches) {
      if (passed.isPresent() && !found.isEmpty()) {
        index += stepsTo(item.position(), passed.get(), isFromRight);
      } else {
        index += isFromRight ? -list.countBetween(item.position(), last) : list.countBetween(last, item.position());
      }
      last = item.position();
      found.add(RespValue.integer(index));
    }
    return position.isArray() ? RespValue.array(found) : found.stream().findFirst().orElse(RespValue.NIL);
  }

  /** The items behind the first match, if pages of them cost less than one count for each match. */
  private static Optional<Iterator<KeyElement>> passIfDense(OpenCollection list, List<KeyElement> matches,
      boolean isFromRight) {
    if (matches.size() <= ITEMS_FOR_COUNT) {
      return Optional.empty();
    }
    var first = matches.getFirst().position();
    var last = matches.getLast().position();
    long span = isFromRight ? list.countBetween(last, first) : list.countBetween(first, last);
    return span > (long) ITEMS_FOR_COUNT * matches.size()
        ? Optional.empty()
        : Optional.of(list.inOrder(isFromRight ? first : first.next(), isFromRight, 0).iterator());
  }

  /** Negative from the right. */
  private static long stepsTo(SortPosition match, Iterator<KeyElement> items, boolean isFromRight) {
    int direction = isFromRight ? -1 : 1;
    long steps = direction;
    while (items.hasNext() && Integer.signum(items.next().position().compareTo(match)) == -direction) {
      steps += direction;
    }
    return steps;
  }

  private static String pushEvent(ListCommand.Side side) {
    return side == ListCommand.Side.LEFT ? "lpush" : "rpush";
  }

  private static String popEvent(ListCommand.Side side) {
    return side == ListCommand.Side.LEFT ? "lpop" : "rpop";
  }

  private RespValue push(ListCommand.Push push) {
    var list = open(push.key());
    if (list.exists() || !push.onlyIfExists()) {
      push.elements().forEach(value -> list.push(push.side(), value));
      list.emit(pushEvent(push.side()));
    }
    return RespValue.integer(list.count());
  }

  private RespValue insert(ListCommand.Insert insert) {
    var list = open(insert.key());
    var pivots = list.search(PositionSearch.first(insert.pivot()));
    if (pivots.isEmpty()) {
      return RespValue.integer(list.exists() ? -1 : 0);
    }
    var pivot = pivots.getFirst().position();
    list.insert(insert.isBefore() ? pivot : pivot.next(), insert.element());
    list.emit("linsert");
    return RespValue.integer(list.count());
  }

  private RespValue set(ListCommand.Set set) {
    var list = open(set.key());
    CommandError.unless(list.exists(), Errors.NO_SUCH_KEY);
    var item = at(list, set.index()).orElseThrow(() -> new CommandError(Errors.INDEX));
    list.put(KeyElement.item(item.name(), set.element()));
    list.emit("lset");
    return RespValue.OK;
  }

  private RespValue trim(ListCommand.Trim trim) {
    var list = open(trim.key());
    if (!list.exists()) {
      return RespValue.OK;
    }
    var kept = trim.kept();
    int count = list.count();
    // If the range would keep items of a longer list, only those are removed that were found.
    if (kept.to(count) == 0
        && (kept.to(Integer.MAX_VALUE) == 0 || !run.keyspace().mayLackElements(run.key(trim.key())))) {
      list.emit("ltrim");
      run.delete(run.key(trim.key()));
      return RespValue.OK;
    }
    if (count == 0) {
      return RespValue.OK;
    }
    if (list.purge(count - kept.to(count) + kept.from(count),
        () -> list.fromNearerEnd(kept.from(count), kept.to(count)))) {
      list.onChanged("ltrim");
      return RespValue.OK;
    }
    int left = Math.min(kept.from(count), run.limits().maxPartElements());
    int right = Math.min(count - kept.to(count), run.limits().maxPartElements() - left);
    if (count - left - right > kept.to(count) - kept.from(count)) {
      run.leave(new Rest(left + right, Optional.of(new IndexRange(kept.start() + (kept.start() < 0 ? right : -left),
          kept.stop() + (kept.stop() < 0 ? right : -left)))));
    }
    var writes = list.inBulk();
    list.fromEnd(false, 0).limit(left).forEach(item -> writes.remove(item.name()));
    list.fromEnd(true, 0).limit(right).forEach(item -> writes.remove(item.name()));
    writes.finish();
    list.onChanged("ltrim");
    return RespValue.OK;
  }

  private Optional<Bytes> firstExisting(List<Bytes> keys) {
    return run.firstExisting(keys, ValueType.LIST);
  }

  private static List<Bytes> pop(OpenCollection list, ListCommand.Side side, long count) {
    var items = list.atEnd(side == ListCommand.Side.RIGHT, count);
    list.removeFound(items, popEvent(side));
    return items.stream().map(KeyElement::value).toList();
  }

  /** The push comes first, so a list that moves its only item to itself keeps its expiry. */
  private RespValue move(ListCommand.Move move) {
    if (firstExisting(List.of(move.source())).isEmpty()) {
      return move.nothing();
    }
    var source = open(move.source());
    var destination = open(move.destination());
    var item = source.atEnd(move.from() == ListCommand.Side.RIGHT, 1).getFirst();
    destination.push(move.to(), item.value());
    destination.emit(pushEvent(move.to()));
    source.removeFound(List.of(item), popEvent(move.from()));
    return RespValue.bulk(item.value());
  }
}
