package dev.torc.cluster.path.request;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.pubsub.broadcast.Reception;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The errors for outcomes that are no success. The first word of an error decides whether the client retries by itself.
 */
public final class OutcomeReplies {
  /** For a read of a large value that has to be tried again. */
  public static final RespValue NO_ROOM = ErrorCode.BUSY.error("the replies to other clients take all the memory of "
      + "client.reply-limit, try again later");

  public static final RespValue CLIENT_HAS_LEFT = ErrorCode.ERR.error("the client has left");

  private OutcomeReplies() {}

  public static RespValue error(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Refused refused -> code(refused.reason()).error(text(refused));
      case Outcome.Uncertain uncertain -> ErrorCode.UNCERTAIN.error(uncertain.detail());
      default -> throw new IllegalStateException("no reply for " + outcome);
    };
  }

  /**
   * The single error of a command that made several requests. An error code that means that nothing was applied is used
   * only if no key was changed.
   *
   * @param writes whether the requests change keys
   * @return empty if all requests succeeded
   */
  public static Optional<RespValue> error(Outcome[] outcomes, boolean writes) {
    var first = Stream.of(outcomes).filter(OutcomeReplies::isError).findFirst();
    boolean isRefused = Stream.of(outcomes).allMatch(outcome -> outcome instanceof Outcome.Refused);
    if (first.isEmpty() || !writes || isRefused || outcomes.length == 1) {
      return first.map(OutcomeReplies::error);
    }
    long changed = Stream.of(outcomes).filter(outcome -> !isError(outcome)).count();
    return Optional.of(ErrorCode.UNCERTAIN.error(
        changed + " of " + outcomes.length + " keys were written; the first error: " + detail(first.get())));
  }

  private static String detail(Outcome error) {
    return error instanceof Outcome.Refused refused ? text(refused) : ((Outcome.Uncertain) error).detail();
  }

  /** The error of a read that a write has needed. */
  public static Outcome ofWrite(Outcome error) {
    return error instanceof Outcome.Refused refused && refused.reason() == Outcome.Reason.READ_LEVEL
        ? new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, refused.detail())
        : error;
  }

  /**
   * The reply to PUBLISH and SPUBLISH. In Redis Cluster, PUBLISH counts one node, and all listeners of a shard channel
   * are at one node.
   */
  public static RespValue receivers(PubSubCommand.Publish publish, Reception reception, int message,
      boolean isClusterClient) {
    return RespValue.integer(isClusterClient && publish.kind() == PubSubCommand.Kind.CHANNEL
        ? reception.ownReceivers(message)
        : reception.receivers(message));
  }

  public static boolean isError(Outcome outcome) {
    return outcome instanceof Outcome.Refused || outcome instanceof Outcome.Uncertain;
  }

  private static String text(Outcome.Refused refused) {
    return refused.reason() == Outcome.Reason.DISK ? "disk: " + refused.detail() : refused.detail();
  }

  private static ErrorCode code(Outcome.Reason reason) {
    return switch (reason) {
      case READ_LEVEL, CLOCK -> ErrorCode.CLUSTERDOWN;
      case CONTENTION, UPGRADING -> ErrorCode.TRYAGAIN;
      case WRITE_LEVEL -> ErrorCode.NOREPLICAS;
      case BUSY -> ErrorCode.BUSY;
      case LOADING -> ErrorCode.LOADING;
      case BAD_CONTEXT -> ErrorCode.BADCONTEXT;
      case DISK, BAD_LEVEL, SIBLINGS, TOO_LARGE -> ErrorCode.ERR;
      case WRONG_TYPE -> ErrorCode.WRONGTYPE;
    };
  }
}
