package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The keys whose cached values a request has outdated. Clients cache by name, whatever the database is.
 *
 * @param isEverything whether the names are not known
 * @param isSettled whether each later read of a majority sees the change
 */
public record ChangedKeys(List<Bytes> names, boolean isEverything, boolean isSettled) {
  public static final ChangedKeys NONE = new ChangedKeys(List.of(), false, true);
  public static final ChangedKeys EVERYTHING = new ChangedKeys(List.of(), true, true);

  public static ChangedKeys of(Key key) {
    return of(List.of(key), true);
  }

  /**
   * @param usesAnyKey whether an ordered request may write keys that it does not name
   * @param replicas the number of replicas of a key with these terms
   */
  public static ChangedKeys of(Request request, Outcome outcome, boolean usesAnyKey, ToIntFunction<Terms> replicas) {
    if (outcome instanceof Outcome.Refused || outcome instanceof Outcome.Swapped swapped && !swapped.isDone()
        || outcome instanceof Outcome.Replaced replaced && replaced.written().isEmpty()) {
      return NONE;
    }
    boolean isCertain = !(outcome instanceof Outcome.Uncertain);
    return switch (request) {
      case Request.Write it -> of(List.of(it.key()), 2 * holders(outcome) > replicas.applyAsInt(it.terms()));
      case Request.WriteElements it -> of(List.of(it.key()), 2 * holders(outcome) > replicas.applyAsInt(it.terms()));
      case Request.Swap it -> of(List.of(it.key()), isCertain);
      case Request.Publish it -> of(it.moves() ? List.of(it.from(), it.to()) : List.of(it.to()), isCertain);
      case Request.Ordered it -> of(it, outcome, usesAnyKey);
      case Request.Flush it -> new ChangedKeys(List.of(), true, isCertain);
      default -> NONE;
    };
  }

  /** A request that only reads may remove what has expired. The expiry itself is reported by a replica. */
  private static ChangedKeys of(Request.Ordered request, Outcome outcome, boolean usesAnyKey) {
    if (outcome instanceof Outcome.Executed executed && (executed.isWhole() || request.onlyReads())) {
      return of(executed.versions().stream().filter(Outcome.Executed.Version::isWritten)
          .map(Outcome.Executed.Version::key).toList(), true);
    }
    if (request.onlyReads()) {
      return NONE;
    }
    boolean isSettled = outcome instanceof Outcome.Executed;
    return usesAnyKey ? new ChangedKeys(List.of(), true, isSettled) : of(request.keys(), isSettled);
  }

  private static ChangedKeys of(List<Key> keys, boolean isSettled) {
    return new ChangedKeys(keys.stream().filter(key -> key.database() < Key.DATABASES).map(Key::bytes).toList(), false,
        isSettled);
  }

  private static int holders(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written -> written.replicas();
      case Outcome.Incremented changed -> changed.replicas();
      case Outcome.Replaced replaced -> replaced.written().map(Outcome.Written::replicas).orElse(0);
      default -> 0;
    };
  }

  public boolean isEmpty() { return names.isEmpty() && !isEverything; }
}
