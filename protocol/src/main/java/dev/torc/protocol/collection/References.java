package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;
import java.util.Optional;

/** How the removal of an entry treats the consumer groups of its stream. The names are the options of commands. */
public enum References {
  /** The entry stays pending in its groups. */
  KEEPREF,
  /** The entry is no longer pending in any group. */
  DELREF,
  /** The entry is removed only if each group has delivered it, and it is pending in none. */
  ACKED;

  public static Optional<References> of(Bytes word) {
    for (var option : values()) {
      if (word.isWord(option.name())) {
        return Optional.of(option);
      }
    }
    return Optional.empty();
  }
}
