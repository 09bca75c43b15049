package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Sorting;
import dev.torc.protocol.collection.Sorting.Reference;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.time.SystemClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** SORT and SORT_RO. They read the collection, then the keys that the patterns name. */
final class SortCommands {
  /** What one pattern makes of one element: an item of the reply. */
  private static final long ITEM_BYTES = 48;
  /** The same for a pattern that names another key, which is read. And for an item that is stored. */
  private static final long REFERENCE_BYTES = 320;

  private final KeyRequests requests;
  private final MixedReads reads;

  SortCommands(KeyRequests requests, MixedReads reads) {
    this.requests = requests;
    this.reads = reads;
  }

  void run(CollectionCommand.Sort sort, ConnectionTerms by, Consumer<RespValue> reply) {
    reads.sortable(sort.key(), by, reply, (type, elements) -> {
      var sorting = sort.sorting(type, false);
      charge(sort, sorting, elements, by.memory());
      values(sorting.references(elements), by, reply, values -> {
        Function<Reference, Optional<Bytes>> lookup = it -> {
          var value = Optional.ofNullable(values.get(it));
          // Many elements may name one value. It is compared, sent or stored for each of them.
          by.memory().charge(value.map(Bytes::size).orElse(0));
          return value;
        };
        var sorted = sorting.sort(elements, lookup);
        if (sorted.isEmpty()) {
          reply.accept(RespValue.error(Errors.SORT_NUMBERS));
        } else {
          answer(sort, sorting.values(sorted.get(), lookup), by, reply);
        }
      });
    });
  }

  /** SORT makes something for each pair of an element and a pattern. */
  private static void charge(CollectionCommand.Sort sort, Sorting sorting, List<Bytes> elements, Reservation memory) {
    long elementBytes = elements.stream().mapToLong(Bytes::size).sum();
    boolean isStored = sort.destination().isPresent();
    Stream.concat(sorting.by().stream(), sorting.gets().stream()).forEach(pattern -> {
      boolean copies = isStored || pattern.hasStar();
      memory.charge(elements.size(), pattern.text().size() + (copies ? REFERENCE_BYTES : ITEM_BYTES));
      memory.charge(copies ? elementBytes : 0);
    });
  }

  private void answer(CollectionCommand.Sort sort, List<Optional<Bytes>> values, ConnectionTerms by,
      Consumer<RespValue> reply) {
    if (sort.destination().isEmpty()) {
      reply.accept(CollectionCommand.Sort.reply(values));
    } else {
      reads.lists().replaceByList(sort.destination().get(), CollectionCommand.Sort.stored(values), Content.NEVER, by,
          reply);
    }
  }

  /** Reads what the patterns name. A key of another type has no value there. */
  private void values(List<Reference> references, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<Map<Reference, Bytes>> then) {
    requests.gather(references.stream().map(it -> read(it, by)).toList(), by, outcomes -> {
      var error = OutcomeReplies.error(outcomes, false);
      if (error.isPresent()) {
        reply.accept(error.get());
        return;
      }
      var values = new HashMap<Reference, Bytes>();
      for (int i = 0; i < outcomes.length; i++) {
        var reference = references.get(i);
        value(reference, ((Outcome.Found) outcomes[i]).record()).ifPresent(it -> values.put(reference, it));
      }
      then.accept(values);
    });
  }

  private Request.Read read(Reference reference, ConnectionTerms by) {
    return reference.field().isEmpty()
        ? requests.read(reference.key(), by)
        : requests.read(reference.key(), new Selected.Ids(List.of(id(reference))), by);
  }

  private static Optional<Bytes> value(Reference reference, StoredRecord record) {
    long wall = SystemClock.wallMillis();
    var type = reference.field().isEmpty() ? ValueType.STRING : ValueType.HASH;
    if (record.isOfOtherType(type, wall)) {
      return Optional.empty();
    }
    var found = reference.field().isEmpty()
        ? record.latestLive(wall)
        : record.find(id(reference), record.deleted(wall), wall);
    return found.map(it -> it.content().value());
  }

  private static Bytes id(Reference reference) {
    return Element.id(ValueType.HASH, reference.field().orElseThrow());
  }
}
