package dev.torc.verticles.backup;

import dev.torc.cluster.policy.PolicyTable;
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
 * @param commands counts those of clients
 * @param others sends an order to all other nodes that are up, and waits a second at most for their answers
 */
public record BackupHost(BackupSettings settings, Supplier<ClusterView> view, BackupSteps steps, LongSupplier commands,
    Function<Bytes, List<Bytes>> others) {
  String cluster() {
    return Long.toHexString(view.get().ring().cluster());
  }

  /** The policies as a copy stores them. */
  public byte[] policies() {
    return PolicyCodec.encode(PolicyTable.of(view.get().policies().entries()));
  }
}
