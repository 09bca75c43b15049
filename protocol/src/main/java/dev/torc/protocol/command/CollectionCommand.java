package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Sorting;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/**
 * Commands on the elements of hashes, sets, sorted sets, lists and streams, and on the values in documents. A key of
 * another type answers {@link Errors#WRONG_TYPE}. A key that does not exist counts as an empty collection, unless the
 * command says otherwise.
 *
 * <p>
 * A record that reads computes its reply from the elements that a store hands over.
 */
public sealed interface CollectionCommand extends Command
    permits HashCommand, SetCommand, SortedSetCommand, ListCommand, StreamCommand, GeoCommand, JsonCommand,
    CollectionCommand.Sort, CollectionCommand.ByType {
  /**
   * SORT, SORT_RO: the elements of a list, a set or a sorted set in another order.
   *
   * @param destination gets the result as a list, whatever its type. The reply is then the number of its elements, and
   *   an empty result deletes it
   */
  record Sort(Bytes key, Sorting sorting, Optional<Bytes> destination) implements CollectionCommand {
    /** A pattern may name any key. */
    @Override
    public Access access() {
      return sorting.hasReferences() ? Access.BARRIER : destination.isPresent() ? Access.WRITE : Access.READ;
    }

    @Override
    public List<Bytes> keys() {
      return destination.map(to -> List.of(key, to)).orElseGet(() -> List.of(key));
    }

    /**
     * The options for a key of this type. A plain set has no order. So it is sorted if the result is stored, or if a
     * script gets it.
     */
    public Sorting sorting(ValueType type, boolean isInScript) {
      return type == ValueType.SET && (destination.isPresent() || isInScript) ? sorting.reproducible() : sorting;
    }
  }

  /**
   * A command with a wrong argument that Redis finds only after it has looked the keys up.
   *
   * @param types that the command accepts
   * @param present the reply if the first key exists, and no key has another type
   * @param absent the reply if the first key does not exist, and no key has another type
   */
  record ByType(List<Bytes> keys, List<ValueType> types, RespValue present, RespValue absent)
      implements
        CollectionCommand {
    @Override
    public Access access() {
      return Access.READ;
    }

    /** @param held the types of the keys in their order; empty for a key that does not exist */
    public RespValue reply(List<Optional<ValueType>> held) {
      if (held.stream().flatMap(Optional::stream).anyMatch(type -> !types.contains(type))) {
        return RespValue.error(Errors.WRONG_TYPE);
      }
      return held.getFirst().isPresent() ? present : absent;
    }
  }
}
