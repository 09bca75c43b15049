package dev.torc.commands.type;

import dev.torc.commands.algorithm.Sorter;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/** SORT and SORT_RO. */
public record Sorts(CommandRun run) {
  /** The greatest value of client.max-key. A longer name has no key, so it stays out of the batch. */
  private static final int MAX_KEY_BYTES = 64 << 10;

  public RespValue sort(CollectionCommand.Sort sort) {
    var key = run.key(sort.key());
    var root = run.read(key);
    var type = root.map(Root::type).orElse(ValueType.LIST);
    CommandError.unless(type == ValueType.LIST || type == ValueType.SET || type == ValueType.SORTED_SET,
        Errors.WRONG_TYPE);
    var collection = run.collection(key, root, type);
    var sorting = sort.sorting(type, run.input().isInScript());
    var sorter = new Sorter(sorting);
    var sorted = !sorting.isSorted() && (type == ValueType.LIST || type == ValueType.SORTED_SET)
        ? sorter.page(collection.count(), (from, to) -> texts(collection.range(from, to), type))
        : sorted(texts(collection.all(), type), sorter);
    long gets = sorting.gets().size();
    run.count(gets * sorted.size(), gets * sorted.stream().mapToLong(Bytes::size).sum());
    var values = sorter.values(sorted, this::value);
    return sort.destination().map(destination -> run.store(destination, ValueType.LIST,
        values.stream().map(value -> KeyElement.item(Bytes.EMPTY, value.orElse(Bytes.EMPTY))).toList(),
        "sortstore")).orElseGet(() -> RespValue.array(
            values.stream().map(value -> value.map(RespValue::bulk).orElse(RespValue.NIL)).toList()));
  }

  private List<Bytes> sorted(List<Bytes> elements, Sorter sorter) {
    run.keyspace().onWork(sorter.options().isSorted() ? elements.size() : 0);
    return sorter.sort(elements, this::value).orElseThrow(() -> new CommandError(Errors.SORT_NUMBERS));
  }

  private static List<Bytes> texts(List<KeyElement> elements, ValueType type) {
    return elements.stream().map(element -> type == ValueType.LIST ? element.value() : element.name()).toList();
  }

  /** A key of another type has no value. */
  private Optional<Bytes> value(Sorter.Reference reference) {
    var key = run.key(run.counted(reference.key()));
    if (key.name().size() > MAX_KEY_BYTES) {
      return Optional.empty();
    }
    var type = reference.field().isPresent() ? ValueType.HASH : ValueType.STRING;
    var root = run.whole(key, run.read(key)).filter(it -> it.type() == type);
    var value = type == ValueType.STRING
        ? root.map(Root::value)
        : run.collection(key, root, type).find(reference.field().get()).map(KeyElement::value);
    return value.map(run::counted);
  }
}
