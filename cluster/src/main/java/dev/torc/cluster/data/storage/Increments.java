package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.version.Content;
import dev.torc.protocol.command.error.Errors;
import java.util.Optional;
import java.util.OptionalLong;

/** What an increment of a counter that merges needs of the key's value. */
final class Increments {
  private Increments() {}

  /** Why nothing can be added to the value; empty if it can. A missing value counts as 0. */
  static Optional<String> refusal(Optional<Content> held, long by) {
    var number = held.isEmpty() ? OptionalLong.of(0) : held.get().number();
    if (number.isEmpty()) {
      return Optional.of(Errors.NOT_AN_INTEGER);
    }
    long before = number.getAsLong();
    return by > 0 && before > Long.MAX_VALUE - by || by < 0 && before < Long.MIN_VALUE - by
        ? Optional.of(Errors.INCREMENT_OVERFLOW)
        : Optional.empty();
  }
}
