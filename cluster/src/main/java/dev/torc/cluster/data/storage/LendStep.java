package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;

/**
 * Creates a dot for an overwrite, and stores nothing of the write. So the coordinator can ask several replicas, use one
 * dot, and repeat each later step. Answered with {@link StoreAnswer.Lent}.
 *
 * <p>
 * A lent dot has an actor of its own, because the replica's next write has not seen it. It covers the earlier dots of
 * that actor. This is sound only for overwrites, which supersede all that came before.
 *
 * @param seenHlc the coordinator's clock
 */
public record LendStep(Key key, long seenHlc) implements StoreStep.OnKey {

  /** A write that deletes elements or counts must know them. A key that is far ahead would get one dot twice. */
  public static final StoreAnswer NEEDS_PUT = new StoreAnswer.Failed(StoreAnswer.Cause.BEHIND,
      "only a replica can write this key");

  /** The actor for the lent dots of this one. It is replaced together with it. */
  public static long actor(long usual) {
    return SplitMix64.mix(usual);
  }

  @Override
  public StoreStep.Applied apply(StoredRecord current, StepContext at) {
    at.clock().fold(seenHlc, at.now());
    if (!current.superseding(Content.TOMBSTONE).equals(Content.TOMBSTONE)
        || !at.clock().fold(current.version().greatestHlc(), at.now())) {
      return new StoreStep.Applied(current, NEEDS_PUT);
    }
    var dot = new Dot(actor(at.actor(key.slot())), at.clock().tick(at.now()));
    return new StoreStep.Applied(current,
        StoreAnswer.CatchingUp.unless(key.slot(), at, new StoreAnswer.Lent(dot, current.version())));
  }

  @Override
  public boolean isEnough(StoredRecord outline) {
    return true;
  }

  /** A full disk refuses the write here, where nothing is applied yet. */
  @Override
  public boolean storesValue() {
    return true;
  }
}
