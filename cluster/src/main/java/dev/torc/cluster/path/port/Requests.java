package dev.torc.cluster.path.port;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/** Takes the requests that the commands of a client make. */
public interface Requests {
  /** Starts a request. Its outcome arrives once. */
  void request(Request request, Consumer<Outcome> outcome);

  /** Starts all requests at once. The outcome of each arrives once, with its place in the list. */
  void requestAll(List<? extends Request> requests, ObjIntConsumer<Outcome> outcomes);

  /** Passes on the timestamp that a client has seen, before the client writes. */
  void onSeen(long hlc);

  /** Whether this node counts a majority of the key's replicas as up. */
  boolean reachesMajority(Key key);

  /** The lowest format of all members. */
  default int format() {
    return Format.CURRENT;
  }

  /** Counts an event for operators. */
  void announce(Effect.Event event);
}
