package dev.torc.cluster.commit.batch;

import dev.torc.cluster.message.Outcome;
import dev.torc.protocol.Bytes;
import java.util.Optional;

/**
 * The reply to a request, which replicas keep so that the request is applied once.
 *
 * @param reply empty if it has more than {@link #MOST_BYTES}
 */
public record KeptReply(long request, Optional<Bytes> reply) {
  public static final int MOST_BYTES = 1 << 20;

  /** For the repetition of a request whose reply was not kept. No further repetition learns more. */
  public static final Outcome LOST = new Outcome.Uncertain(
      "the command was applied, but its reply was lost with its executor; replicas keep " + MOST_BYTES
          + " bytes of a reply");

  public static KeptReply of(long request, Bytes reply) {
    return new KeptReply(request, reply.size() > MOST_BYTES ? Optional.empty() : Optional.of(reply));
  }
}
