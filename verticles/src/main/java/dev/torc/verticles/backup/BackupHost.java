package dev.torc.verticles.backup;

import dev.torc.cluster.policy.PolicyTable;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.wire.gossip.PolicyCodec;
import dev.torc.engine.BackupSteps;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What backups need of their node.
 *
 * @param time the confirmed one, so that a jump of one clock dates no backup
 * @param commands counts those of clients
 * @param others sends an order to all other nodes that are up, and waits a second at most for their answers
 */
public record BackupHost(BackupSettings settings, Supplier<ClusterView> view, BackupSteps steps, Supplier<Moment> time,
    LongSupplier commands,
    Function<Bytes, List<Bytes>> others) {
  long wallMillis() {
    return time.get().wallMillis();
  }

  String cluster() {
    return Long.toHexString(view.get().ring().cluster());
  }

  /** The policies as a copy stores them. */
  public byte[] policies() {
    return PolicyCodec.encode(PolicyTable.of(view.get().policies().entries()));
  }
}
