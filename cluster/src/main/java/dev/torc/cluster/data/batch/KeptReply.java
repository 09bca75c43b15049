package dev.torc.cluster.data.batch;

import dev.torc.protocol.Bytes;
import java.util.Optional;

/**
 * The reply to a request, which replicas keep so that the request is applied once.
 *
 * @param reply empty if it has more than {@link #MOST_BYTES}
 */
public record KeptReply(long request, Optional<Bytes> reply) {
  public static final int MOST_BYTES = 1 << 20;

  public static KeptReply of(long request, Bytes reply) {
    return new KeptReply(request, reply.size() > MOST_BYTES ? Optional.empty() : Optional.of(reply));
  }
}
