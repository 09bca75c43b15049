package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.ExpiryListener;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.node.tasks.NodeTasks;
import dev.torc.cluster.node.tasks.TaskConfig;
import dev.torc.cluster.node.tasks.TaskHost;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.cluster.repair.hint.HintLimits;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.repair.recovery.CatchUpConfig;
import dev.torc.cluster.repair.recovery.CatchUpState;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/** The part of a {@link TaskHost} that all simulated nodes share: a store in memory, and short intervals. */
public abstract class MemoryTaskHost implements TaskHost, ExpiryListener {
  private static final int MAX_VERSION_ENTRIES = 2;
  private static final long BYTES_PER_SECOND = 1 << 20;

  private final MemoryReplicaStore store;
  private final Queue<Expired> expired = new ArrayDeque<>();
  private final Queue<Expired> expiredAtPeers = new ArrayDeque<>();
  private final Queue<Expired> overdue = new ArrayDeque<>();

  protected MemoryTaskHost(MemoryReplicaStore store) {
    this.store = store;
  }

  public final List<BackgroundTask> tasks(HintLimits hints, ReapingConfig reaping) {
    long timeoutMillis = SimConfig.COORDINATOR.timeoutMillis();
    var catchUp = new CatchUpConfig(4, 300, 20_000, timeoutMillis, timeoutMillis, SimConfig.SKEW_MILLIS,
        BYTES_PER_SECOND, BYTES_PER_SECOND);
    return NodeTasks.of(new TaskConfig(SimConfig.ANTI_ENTROPY, hints, catchUp, reaping, BYTES_PER_SECOND,
        SimConfig.SKEW_MILLIS, timeoutMillis, SimLinks.NOTICE_MILLIS, 0, MAX_VERSION_ENTRIES), this);
  }

  void onExpiredAtPeer(Expired event) {
    expiredAtPeers.add(event);
  }

  @Override
  public void onCollapsed(Key key, long atMillis) {
    expired.add(new Expired(key, atMillis));
  }

  @Override
  public void onOverdue(Key key, long atMillis) {
    overdue.add(new Expired(key, atMillis));
  }

  @Override
  public Optional<Expired> nextExpired() {
    return Optional.ofNullable(expired.poll());
  }

  @Override
  public Optional<Expired> nextExpiredAtPeer() {
    return Optional.ofNullable(expiredAtPeers.poll());
  }

  @Override
  public Optional<Expired> nextOverdue() {
    return Optional.ofNullable(overdue.poll());
  }

  @Override
  public SlotStates slots() {
    return store;
  }

  @Override
  public Trees trees() {
    return store.trees();
  }

  @Override
  public KnownDisks disks() {
    return store.disks().known();
  }

  @Override
  public boolean isMigrated() { return true; }

  @Override
  public boolean mayHaveEarlyTombstones() {
    return true;
  }

  @Override
  public void onNoEarlyTombstones() {}

  @Override
  public boolean onRemoved(Bytes reply) {
    return SimPrograms.Run.of(reply).orElseThrow().results().stream().anyMatch(result -> result.rest().isPresent());
  }

  @Override
  public void onCompared(PairRound round) {}

  @Override
  public void onHints(HintAnswer.Tally tally) {}

  @Override
  public void onCatchUp(CatchUpState state) {}
}
