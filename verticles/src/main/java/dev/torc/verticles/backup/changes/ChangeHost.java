package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.ChangeLog;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.gossip.ClusterView;
import java.util.function.Supplier;

/**
 * What the upload of changes needs of its node.
 *
 * @param skewMillis {@code clock.max-skew}
 * @param time the confirmed one
 */
public record ChangeHost(BackupSettings settings, long skewMillis, Supplier<ClusterView> view, ChangeLog changes,
    Supplier<Moment> time) {
  /** The id of the cluster, as the target spells it. */
  public String cluster() {
    return Long.toHexString(view.get().ring().cluster());
  }
}
