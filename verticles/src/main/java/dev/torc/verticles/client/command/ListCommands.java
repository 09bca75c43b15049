package dev.torc.verticles.client.command;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.ItemName;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.ElementRequests.Found;
import dev.torc.verticles.client.command.ElementRequests.Span;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.KeyRequests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Commands on lists. Each item is an element of its own, and its name is its place in the order. So clients that push
 * at the same time do not conflict.
 */
final class ListCommands {
  private static final Span ALL = new Span(Optional.empty(), Optional.empty(), false, Integer.MAX_VALUE);
  private static final IndexRange WHOLE = new IndexRange(0, -1);
  /**
   * Items before a range are read with it up to this number. To pass them, the replicas must agree on the whole list,
   * which takes more answers while clients change it.
   */
  private static final long MOST_BEFORE = 1_000;

  private final ElementRequests elements;

  ListCommands(KeyRequests requests) {
    this.elements = new ElementRequests(requests, ValueType.LIST);
  }

  void run(ListCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    if (!elements.isPossible(reply)) {
      return;
    }
    switch (command) {
      case ListCommand.Len length -> elements.count(length.key(), by, reply);
      case ListCommand.Range range -> {
        var wanted = range.range();
        if (isFar(wanted.start(), wanted.stop())) {
          far(range.key(), wanted.start(), wanted.stop(), by, reply,
              found -> new ListCommand.Range(range.key(), WHOLE).reply(found));
        } else {
          read(range, wanted.start(), wanted.stop(), by, reply);
        }
      }
      case ListCommand.Index index when isFar(index.index(), index.index()) ->
        far(index.key(), index.index(), index.index(), by, reply,
            found -> new ListCommand.Index(index.key(), 0).reply(found));
      case ListCommand.Index index -> read(index, index.index(), index.index(), by, reply);
      case ListCommand.Position position -> read(position, 0, -1, by, reply);
      case ListCommand.Push push -> push(push, by, reply);
      case ListCommand.Insert insert -> insert(insert, by, reply);
      case ListCommand.Set set -> set(set, by, reply);
      case ListCommand.Trim trim -> trim(trim, by, reply);
      case ListCommand.Rem remove -> items(remove.key(), 0, -1, by, reply, found -> delete(remove.key(),
          remove.search().of(values(found)).stream().map(found::get).toList(), by, reply));
      case ListCommand.Pop pop -> throw new IllegalArgumentException("it is ordered: " + command);
      case ListCommand.MPop pop -> throw new IllegalArgumentException("it is ordered: " + command);
      case ListCommand.BlockingPop pop -> throw new IllegalArgumentException("it is ordered: " + command);
      case ListCommand.Move move -> throw new IllegalArgumentException("it is ordered: " + command);
    }
  }

  private void read(ListCommand.OfList read, long start, long stop, ConnectionTerms by, Consumer<RespValue> reply) {
    items(read.key(), start, stop, by, reply, found -> reply.accept(read.reply(values(found))));
  }

  /** Whether both ends count from the same end of the list, and the range is far from there. */
  private static boolean isFar(long start, long stop) {
    return start <= stop && (start > MOST_BEFORE || stop < -MOST_BEFORE);
  }

  /** Reads only the items of the range. The replicas pass those before it. */
  private void far(Bytes key, long start, long stop, ConnectionTerms by, Consumer<RespValue> reply,
      Function<List<Bytes>, RespValue> made) {
    long count = stop - Math.max(start, -Integer.MAX_VALUE) + 1;
    if (start >= 0) {
      elements.inOrder(key, first(Side.LEFT, count), start, by, reply,
          found -> reply.accept(made.apply(values(found))));
    } else {
      elements.inOrder(key, first(Side.RIGHT, count), -1 - stop, by, reply,
          found -> reply.accept(made.apply(values(found.reversed()))));
    }
  }

  /**
   * Reads the items from one end of the list, up to the range. So both positions mean the same in the result as in the
   * whole list.
   *
   * @param start a negative number counts from the end
   * @param stop the same
   */
  private void items(Bytes key, long start, long stop, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<Found>> then) {
    if (start >= 0 && stop >= 0) {
      elements.inOrder(key, first(Side.LEFT, stop + 1), by, reply, then);
    } else if (start < 0 && stop < 0) {
      elements.inOrder(key, first(Side.RIGHT, -Math.max(start, -Integer.MAX_VALUE)), by, reply,
          found -> then.accept(found.reversed()));
    } else {
      elements.inOrder(key, ALL, by, reply, then);
    }
  }

  private static Span first(Side side, long count) {
    return new Span(Optional.empty(), Optional.empty(), side == Side.RIGHT,
        Math.clamp(count, 1, Integer.MAX_VALUE));
  }

  /** The new length counts the items from before, and those of this command. */
  private void push(ListCommand.Push push, ConnectionTerms by, Consumer<RespValue> reply) {
    elements.count(push.key(), by, counted -> {
      if (!(counted instanceof RespValue.Int before) || push.onlyIfExists() && before.value() == 0) {
        reply.accept(counted);
      } else {
        elements.push(push.key(), push.side(), push.elements(), by, reply,
            RespValue.integer(before.value() + push.elements().size()));
      }
    });
  }

  private void insert(ListCommand.Insert insert, ConnectionTerms by, Consumer<RespValue> reply) {
    items(insert.key(), 0, -1, by, reply, found -> {
      int at = insert.position(values(found));
      var length = RespValue.integer(found.size() + 1L);
      if (at < 0) {
        reply.accept(RespValue.integer(found.isEmpty() ? 0 : -1));
      } else if (at == 0 || at == found.size()) {
        elements.push(insert.key(), at == 0 ? Side.LEFT : Side.RIGHT, List.of(insert.element()), by, reply, length);
      } else {
        var name = ItemName.between(found.get(at - 1).name(), found.get(at).name(),
            elements.random().nextLong());
        var item = new LinkedHashMap<Bytes, Content>();
        item.put(name, Content.of(insert.element()));
        elements.write(insert.key(), item, by, reply, before -> length);
      }
    });
  }

  /** Another client may remove the item first. Then another one has its position. */
  private void set(ListCommand.Set set, ConnectionTerms by, Consumer<RespValue> reply) {
    items(set.key(), set.index(), set.index(), by, reply, found -> {
      int at = set.position(found.size());
      if (at < 0) {
        reply.accept(RespValue.error(found.isEmpty() ? Errors.NO_SUCH_KEY : Errors.INDEX));
        return;
      }
      var change = new Change.SetIf(Content.of(set.element()), false, Condition.XX, false);
      elements.changeEach(set.key(), List.of(found.get(at).name()), change, by, reply, results -> {
        if (results.getFirst() instanceof ChangeResult.Done done && done.isDone()) {
          reply.accept(RespValue.OK);
        } else {
          set(set, by, reply);
        }
      });
    });
  }

  /** A list is often cut to a few items after each push. So this reads the items that stay, and then the others. */
  private void trim(ListCommand.Trim trim, ConnectionTerms by, Consumer<RespValue> reply) {
    Consumer<RespValue> trimmed = deleted -> reply.accept(deleted instanceof RespValue.Error ? deleted : RespValue.OK);
    var kept = trim.kept();
    boolean keepsLeft = kept.start() == 0 && kept.stop() >= 0;
    boolean keepsRight = kept.start() < 0 && kept.stop() == -1;
    if (!keepsLeft && !keepsRight) {
      items(trim.key(), 0, -1, by, reply, found -> delete(trim.key(), outside(kept, found), by, trimmed));
      return;
    }
    items(trim.key(), kept.start(), kept.stop(), by, reply, found -> {
      if (found.isEmpty()) {
        reply.accept(RespValue.OK);
        return;
      }
      var first = Optional.of(found.getFirst().name());
      var last = Optional.of(found.getLast().name());
      var rest = keepsLeft
          ? new Span(last, Optional.empty(), false, Integer.MAX_VALUE)
          : new Span(Optional.empty(), first, false, Integer.MAX_VALUE);
      elements.inOrder(trim.key(), rest, by, reply,
          others -> delete(trim.key(), others.stream().filter(it -> !it.name().equals(last.get())).toList(), by,
              trimmed));
    });
  }

  private static List<Found> outside(IndexRange kept, List<Found> items) {
    var outside = new ArrayList<>(items.subList(0, kept.from(items.size())));
    outside.addAll(items.subList(kept.to(items.size()), items.size()));
    return outside;
  }

  /** The reply is the number of items. */
  private void delete(Bytes key, List<Found> items, ConnectionTerms by, Consumer<RespValue> reply) {
    if (items.isEmpty()) {
      reply.accept(RespValue.ZERO);
    } else {
      elements.delete(key, items.stream().map(Found::name).toList(), by, reply);
    }
  }

  private static List<Bytes> values(List<Found> found) {
    return found.stream().map(it -> it.content().value()).toList();
  }
}
