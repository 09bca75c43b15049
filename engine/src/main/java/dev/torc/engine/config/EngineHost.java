package dev.torc.engine.config;

import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.time.Moment;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the engine needs from the machine and from the node.
 *
 * @param actorIds called by the threads of all shards, so {@link java.security.SecureRandom} unless there is one shard
 * @param boot the current boot. After another boot, writes that were not synced may be lost
 * @param onBroken called on a shard's thread when an invariant is broken; the node must stop then
 * @param replicaCounts finds the N of each key in what {@code RocksEngine.save} stored under a name; called once, when
 *   the engine opens
 * @param nanos steady time, by which reads from the disk and slices of background work are measured
 */
public record EngineHost(Supplier<Moment> time, RandomGenerator actorIds, Boot boot, Consumer<Throwable> onBroken,
    Function<Function<String, Optional<byte[]>>, ReplicaCounts> replicaCounts, LongSupplier nanos) {
  /**
   * For a node whose keys all have the same N, on a host without a finer clock than {@code time}. No read counts as
   * slow there.
   */
  public EngineHost(Supplier<Moment> time, RandomGenerator actorIds, Boot boot, Consumer<Throwable> onBroken) {
    this(time, actorIds, boot, onBroken, saved -> ReplicaCounts.UNIFORM, () -> 0);
  }

  public static EngineHost ofThisMachine(Supplier<Moment> time, RandomGenerator actorIds,
      Consumer<Throwable> onBroken) {
    return new EngineHost(time, actorIds, Boot.ofThisMachine(), onBroken);
  }

  public EngineHost with(Function<Function<String, Optional<byte[]>>, ReplicaCounts> counts) {
    return new EngineHost(time, actorIds, boot, onBroken, counts, nanos);
  }

  public EngineHost withNanos(LongSupplier steady) {
    return new EngineHost(time, actorIds, boot, onBroken, replicaCounts, steady);
  }
}
