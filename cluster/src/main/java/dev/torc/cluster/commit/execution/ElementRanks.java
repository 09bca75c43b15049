package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The ranks of a collection while requests run: those that a store gives for the copy, shifted by the
 * {@link WrittenOrders}. An answer that must be fetched is guessed, so that one run finds all that it needs.
 *
 * @param parts reads a part of the copy; empty if it must be fetched
 */
record ElementRanks(KeyState state, Function<Selected, Optional<StoreAnswer.Seen>> parts) {
  /** The ranks of so many levels of written orders are fetched together. */
  private static final int FETCHED_LEVELS = 6;

  /** The number of elements from one order to before a later one. An absent order is an end of the collection. */
  long between(Optional<Bytes> from, Optional<Bytes> to) {
    long copied = copiedBetween(from, to).orElse(0);
    if (state.layer().changes.isEmpty()) {
      return copied;
    }
    return copied + written().shiftBefore(to) - (from.isEmpty() ? 0 : written().shiftBefore(from));
  }

  /** Finds the two written orders between which the rank lies. There, all ranks of the copy have the same shift. */
  Optional<KeyElement> at(long rank) {
    long shift = 0;
    var node = state.layer().changes.isEmpty() ? null : written().root();
    while (node != null) {
      long before = copiedBefore(node) + shift + node.leftShift();
      if (rank == before && node.added != null) {
        return Optional.of(node.added);
      }
      shift += rank < before ? 0 : node.leftShift() + node.shift();
      node = rank < before ? node.left : node.right;
    }
    return state.isCleared() || rank < shift ? Optional.empty() : copiedAt(rank - shift);
  }

  private WrittenOrders written() {
    return state.layer().byRank(state.type());
  }

  private long copiedBefore(WrittenOrders.Node node) {
    if (node.copiedBefore == WrittenOrders.UNKNOWN) {
      node.copiedBefore = copiedBetween(Optional.empty(), Optional.of(node.order)).orElseThrow(() -> {
        fetchBelow(node, FETCHED_LEVELS - 1);
        return new Unavailable();
      });
    }
    return node.copiedBefore;
  }

  private void fetchBelow(WrittenOrders.Node node, int levels) {
    for (var child : new WrittenOrders.Node[] {node.left, node.right}) {
      if (child != null && levels > 0) {
        child.copiedBefore = copiedBetween(Optional.empty(), Optional.of(child.order)).orElse(WrittenOrders.UNKNOWN);
        fetchBelow(child, levels - 1);
      }
    }
  }

  private OptionalLong copiedBetween(Optional<Bytes> from, Optional<Bytes> to) {
    if (state.isCleared() || (from.isEmpty() && to.isEmpty() && state.copy.origin != KeyCopy.Origin.MERGED)) {
      return OptionalLong.of(state.isCleared() ? 0 : state.copy.summary().count());
    }
    long counted = 0;
    Optional<Selected> next = Optional.of(Selected.Range.between(state.copy.type, from, to));
    while (next.isPresent()) {
      var seen = parts.apply(next.get());
      if (seen.isEmpty()) {
        return OptionalLong.empty();
      }
      counted += seen.get().survey().count();
      next = Need.Look.after(next.get(), seen.get());
    }
    return OptionalLong.of(counted);
  }

  private Optional<KeyElement> copiedAt(long rank) {
    Optional<Selected> next = Optional
        .of(Selected.Range.between(state.copy.type, Optional.empty(), Optional.empty()).page(rank, 1, List.of()));
    while (next.isPresent()) {
      var seen = parts.apply(next.get());
      if (seen.isEmpty() || !seen.get().survey().listed().isEmpty()) {
        return seen.map(it -> it.survey().listed().getFirst()).flatMap(it -> state.view(it.id(), it.record()));
      }
      next = Need.Look.after(next.get(), seen.get());
    }
    return Optional.empty();
  }
}
