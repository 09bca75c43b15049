package dev.torc.cluster.change;

/**
 * The result of an operation on several keys, as its first key keeps it. If the client's node asks another replica for
 * the same operation, that one finds the result there and does not repeat the operation.
 *
 * @param lowestOpen the lowest number of that process's open operations
 */
public record KeptResult(OperationId id, long lowestOpen, ChangeResult result) {
  /** The key keeps its results for some time and sends them to all of its replicas. */
  private static final long LARGEST_BYTES = 16 << 10;
  private static final String TOO_LARGE = "UNCERTAIN the operation was applied, but its reply was lost. Only replies "
      + "up to " + LARGEST_BYTES + " bytes are kept";

  /** The same result, or an error instead of a large one. */
  public KeptResult {
    result = result.valueBytes() > LARGEST_BYTES ? new ChangeResult.Refused(TOO_LARGE) : result;
  }

  /** What an earlier attempt of an operation has left at the operation's first key. */
  public sealed interface Earlier {
    OperationId id();

    record Found(OperationId id, ChangeResult result) implements Earlier {}

    /** The client no longer waits for the operation, so its result may have been dropped. */
    record Over(OperationId id) implements Earlier {}
  }
}
