package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Sorting.Reference;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.time.SystemClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** SORT and SORT_RO. They read the collection, then the keys that the patterns name. */
final class SortCommands {
  private static final int READ_AT_ONCE = 100;

  private final KeyRequests requests;
  private final MixedReads reads;

  SortCommands(KeyRequests requests, MixedReads reads) {
    this.requests = requests;
    this.reads = reads;
  }

  void run(CollectionCommand.Sort sort, ConnectionTerms by, Consumer<RespValue> reply) {
    reads.sortable(sort.key(), by, reply, (type, elements) -> {
      var sorting = sort.sorting(type, false);
      values(sorting.references(elements), by, reply, values -> {
        Function<Reference, Optional<Bytes>> lookup = it -> Optional.ofNullable(values.get(it));
        var sorted = sorting.sort(elements, lookup);
        if (sorted.isEmpty()) {
          reply.accept(RespValue.error(Errors.SORT_NUMBERS));
        } else {
          answer(sort, sorting.values(sorted.get(), lookup), by, reply);
        }
      });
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
    values(references, 0, new HashMap<>(), by, reply, then);
  }

  private void values(List<Reference> references, int from, Map<Reference, Bytes> values, ConnectionTerms by,
      Consumer<RespValue> reply, Consumer<Map<Reference, Bytes>> then) {
    if (from == references.size()) {
      then.accept(values);
      return;
    }
    var next = references.subList(from, Math.min(from + READ_AT_ONCE, references.size()));
    requests.gather(next.stream().map(it -> read(it, by)).toList(), by, outcomes -> {
      var error = OutcomeReplies.error(outcomes, false);
      if (error.isPresent()) {
        reply.accept(error.get());
        return;
      }
      for (int i = 0; i < outcomes.length; i++) {
        var reference = next.get(i);
        value(reference, ((Outcome.Found) outcomes[i]).record()).ifPresent(it -> values.put(reference, it));
      }
      values(references, from + next.size(), values, by, reply, then);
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
