package dev.torc.cluster.data.policy;

import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.StringJoiner;

/**
 * What a key prefix sets for its keys. An empty attribute comes from a shorter prefix, or from the cluster's defaults.
 *
 * @param conflict what happens to concurrent writes
 * @param read the level of a read without a level
 * @param write the level of a write without a level
 * @param replicas N, 1 … {@link #MAX_REPLICAS}; a smaller cluster has one replica on each node
 * @param mode which path the commands take
 * @param events which notifications clients can get; only for all keys
 */
public record Policy(Optional<Conflict> conflict, Optional<Level> read, Optional<Level> write, OptionalInt replicas,
    Optional<Mode> mode, Optional<EventClasses> events) {
  public static final int MAX_REPLICAS = 16;
  /** Sets nothing. */
  public static final Policy NONE = new Policy(Optional.empty(), Optional.empty(), Optional.empty(),
      OptionalInt.empty(), Optional.empty());

  public Policy(Optional<Conflict> conflict, Optional<Level> read, Optional<Level> write, OptionalInt replicas,
      Optional<Mode> mode) {
    this(conflict, read, write, replicas, mode, Optional.empty());
  }

  /** Sets only the notifications. */
  public static Policy of(EventClasses events) {
    return new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty(), Optional.empty(),
        Optional.of(events));
  }

  public Policy {
    replicas.ifPresent(n -> require(n >= 1 && n <= MAX_REPLICAS, "replicas", n));
    read.ifPresent(Policy::requireLevel);
    write.ifPresent(Policy::requireLevel);
  }

  public boolean isEmpty() { return equals(NONE); }

  /** Whether it leaves Redis's commands their default: it names no level or mode, and lets no increment merge. */
  public boolean isAuto() {
    return read.isEmpty() && write.isEmpty() && mode.orElse(Mode.NORMAL) == Mode.NORMAL
        && conflict.orElse(Conflict.SIBLINGS) != Conflict.COUNTER;
  }

  /** This policy, with the attributes of {@code shorter} where it sets none. */
  public Policy over(Policy shorter) {
    return new Policy(conflict.or(shorter::conflict), read.or(shorter::read), write.or(shorter::write),
        replicas.isPresent() ? replicas : shorter.replicas, mode.or(shorter::mode),
        events.or(shorter::events));
  }

  /**
   * Whether a level requires more replicas than N.
   *
   * @param defaultReplicas N where this policy sets none; the same holds for the default levels
   * @return an error text in one line; empty if there is no contradiction
   */
  public Optional<String> contradiction(int defaultReplicas, Level defaultRead, Level defaultWrite) {
    int n = replicas.orElse(defaultReplicas);
    return beyond("read", read.orElse(defaultRead), n).or(() -> beyond("write", write.orElse(defaultWrite), n));
  }

  private static Optional<String> beyond(String what, Level level, int n) {
    return level.required(n) <= n
        ? Optional.empty()
        : Optional.of(what + " level " + level + " needs more replicas than N = " + n);
  }

  /** Two policies have the same text only if they are equal. Example: {@code conflict=latest read=one n=3}. */
  @Override
  public String toString() {
    var text = new StringJoiner(" ");
    conflict.ifPresent(kept -> text.add("conflict=" + kept.word()));
    read.ifPresent(level -> text.add("read=" + level));
    write.ifPresent(level -> text.add("write=" + level));
    replicas.ifPresent(n -> text.add("n=" + n));
    mode.ifPresent(it -> text.add(it == Mode.MERGE ? "mode=merge" : "strong=" + (it == Mode.STRONG)));
    events.ifPresent(classes -> text.add("events=" + classes.letters()));
    return text.toString();
  }

  private static void requireLevel(Level level) {
    require(!(level instanceof Level.Count counted) || counted.count() <= MAX_REPLICAS, "level", level);
  }

  private static void require(boolean holds, String what, Object value) {
    if (!holds) {
      throw new IllegalArgumentException(what + " " + value + ", allowed is 1 to " + MAX_REPLICAS);
    }
  }
}
