package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.storage.HintAnswer.Owed;
import java.util.List;
import java.util.Optional;

/**
 * Bounds the disk space of a store's hints. A hint may be the only copy of an acknowledged write, so none is dropped
 * for room. Above the {@linkplain #softBytes soft limit}, hints move to replicas. Above {@code maxBytes}, the store
 * refuses further ones, so they do not count for their writes. The commits under way may exceed that limit.
 */
public record HintQuota(long maxBytes) {
  public static final HintQuota UNLIMITED = new HintQuota(Long.MAX_VALUE);

  /** The rest is room for the writes that arrive while older hints move. */
  public long softBytes() {
    return maxBytes - maxBytes / 4;
  }

  /**
   * Whether a replica of the key stores no hint. It then performs {@link HintStep.Keep#merge}, and notes in the same
   * commit that the owner has missed writes. So it has the write on disk as a hint would be. An owner with few hints
   * gets them up to the limit, because it is probably only late.
   *
   * @param owed the hints of the store
   */
  public boolean onlyNotes(HintStep.Keep keep, List<Owed> owed) {
    long allBytes = 0;
    long ownBytes = 0;
    for (var each : owed) {
      allBytes += each.bytes();
      ownBytes += each.owner().equals(keep.owner()) ? each.bytes() : 0;
    }
    return allBytes > maxBytes || (allBytes > softBytes() && ownBytes >= allBytes / owed.size() / 2);
  }

  /**
   * The answer to a step that would add to the hints; empty if it may run. Other nodes may still take a refused write,
   * so the store notes that the first owner of the step has missed writes.
   */
  public Optional<StoreAnswer> refusal(HintStep.OnKey step, List<Owed> owed) {
    long bytes = 0;
    for (var each : owed) {
      bytes += each.bytes();
    }
    return bytes > maxBytes && (step instanceof HintStep.Keep || step instanceof HintStep.PutKept)
        ? Optional.of(new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "the hints of this node take " + bytes
            + " bytes, and hint.max-bytes is " + maxBytes + "; start the replicas that are down"))
        : Optional.empty();
  }
}
