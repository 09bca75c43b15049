package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.ChangeRow;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The log of changes on a node's disk, and its stream. A row is as durable as the records of its step. */
public final class SimChanges {
  /**
   * One upload, with the head that follows it.
   *
   * @param beginMillis of its stream
   * @param storedMillis no row was stored later
   */
  public record Segment(NodeId node, long beginMillis, long closedMillis, boolean hasLeft, long storedMillis,
      List<ChangeRow> rows) {}

  private final SimNode node;
  private final SimDisk disk;
  /** Those that are synced, and not uploaded. */
  private final List<ChangeRow> rows = new ArrayList<>();
  /** Empty from the end of a stream until the next upload. */
  private OptionalLong beginMillis = OptionalLong.of(0);
  private long closedMillis;
  /** Null while the log is off. */
  private Consumer<Segment> target;
  private Consumer<Change> observer;

  SimChanges(SimNode node, SimDisk disk) {
    this.node = node;
    this.disk = disk;
  }

  /**
   * Turns the log on, before the node's first start.
   *
   * @param witness gets each change at once, also if its row is lost later
   */
  public void logTo(Consumer<Segment> segments, Consumer<Change> witness) {
    target = segments;
    observer = witness;
  }

  boolean isOn() { return target != null; }

  long closedMillis() {
    return closedMillis;
  }

  /** The row that the disk writes with the step. */
  ChangeRow onPerformed(Change change) {
    var logged = node.cluster().mutant().logged(node, change);
    observer.accept(logged);
    return new ChangeRow(node.moment().wallMillis(), List.of(logged));
  }

  void onSynced(ChangeRow row) {
    rows.add(row);
  }

  /** Closes a time, syncs, and uploads all rows. It does nothing while the node is not able to. */
  public void upload() {
    upload(false);
  }

  /** The node has left the cluster. */
  void uploadLast() {
    upload(true);
  }

  private void upload(boolean isLast) {
    if (!isOn() || !node.isAwake() || disk.ledger().isInDoubt() || disk.failsToWrite()) {
      return;
    }
    long wallMillis = node.moment().wallMillis();
    closedMillis = disk.ledger().closeTime(wallMillis - (isLast ? 0 : SimConfig.SKEW_MILLIS));
    beginMillis = OptionalLong.of(beginMillis.orElse(wallMillis + SimConfig.SKEW_MILLIS));
    disk.sync();
    target.accept(new Segment(node.id(), beginMillis.getAsLong(), closedMillis, isLast && !disk.ledger().hasLocks(),
        wallMillis, List.copyOf(rows)));
    rows.clear();
  }

  /** The rows have exceeded their limit. */
  public void drop() {
    disk.sync();
    rows.clear();
    beginMillis = OptionalLong.empty();
  }

  /** @param isNewNode whether the machine gets another id, which has never voted */
  void onDiskLost(boolean isNewNode) {
    rows.clear();
    beginMillis = isNewNode ? OptionalLong.of(0) : OptionalLong.empty();
    closedMillis = 0;
  }
}
