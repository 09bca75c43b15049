package dev.torc.verticles.backup;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.engine.BackupSteps;
import dev.torc.engine.ChangeLog;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.changes.ChangeHost;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What backups need of their node.
 *
 * @param skewMillis {@code clock.max-skew}
 * @param time the confirmed one, so that a jump of one clock dates no backup
 * @param commands counts those of clients
 * @param peers sends an order to another node. The result is its answer, or empty after a second without one
 */
public record BackupHost(BackupSettings settings, long skewMillis, Supplier<ClusterView> view, BackupSteps steps,
    ChangeLog changes, Supplier<Moment> time, LongSupplier commands,
    BiFunction<NodeId, Bytes, CompletableFuture<List<Bytes>>> peers) {
  long wallMillis() {
    return time.get().wallMillis();
  }

  String cluster() {
    return forChanges().cluster();
  }

  ChangeHost forChanges() {
    return new ChangeHost(settings, skewMillis, view, changes, time);
  }

  /** The policies as a copy stores them. */
  public byte[] policies() {
    return PolicyCodec.encode(PolicyTable.of(view.get().policies().entries()));
  }
}
