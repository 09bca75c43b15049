package dev.torc.cluster.path.request;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.port.Loop;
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

  /**
   * The outcome of a read, or an error if it would answer nil without any replica. Fallbacks hold only recent writes,
   * so they cannot show that a key or an element is absent.
   */
  public static Outcome certain(Outcome outcome, Selected selected) {
    return outcome instanceof Outcome.Found found && found.replicas() == 0 && selected instanceof Selected.Ids some
        && (found.record().siblings().isEmpty()
            || some.ids().stream().anyMatch(id -> found.record().element(id).isEmpty()))
                ? new Outcome.Refused(Outcome.Reason.READ_LEVEL,
                    "no replica of the key has answered, and its fallbacks hold no write of it")
                : outcome;
  }
}
