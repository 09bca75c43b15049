package dev.torc.cluster.path.request;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Sibling;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.resp.RespValue;
import java.util.Optional;

/** The value of a key, as Redis's commands return it. Of concurrent values it is the latest. */
public final class ValueReplies {
  private ValueReplies() {}

  public static Optional<Sibling> latest(Outcome.Found found, Loop loop) {
    var siblings = found.record().siblings();
    // Most values do not expire, and a reading of the clock is a noticeable part of a pipelined GET.
    boolean isTimeless = siblings.size() == 1 && siblings.getFirst().content().expiresAtMillis() == Content.NEVER;
    return found.record().latestLive(isTimeless ? 0 : loop.wallMillis());
  }

  /** Empty if the key is absent. */
  public static Optional<ValueType> type(Outcome.Found found, Loop loop) {
    return latest(found, loop).map(it -> it.content().collection().type());
  }

  public static RespValue bulk(Optional<Sibling> sibling) {
    return sibling.isPresent() ? RespValue.bulk(sibling.get().content().value()) : RespValue.NIL;
  }

  /** Whether the deleted key had a value. */
  public static boolean existed(Outcome outcome) {
    return ((Outcome.Written) outcome).existed();
  }

  /** The reply to an increment of a counter that merges. */
  public static RespValue sum(Outcome outcome) {
    return outcome instanceof Outcome.NotIncremented refused
        ? RespValue.error(refused.error())
        : RespValue.integer(((Outcome.Incremented) outcome).number());
  }
}
