package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.ledger.LedgerRows;
import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.membership.copies.DirectoryLabel;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.sim.history.CausalOracle;
import dev.torc.protocol.Bytes;
import java.util.Map;
import java.util.TreeMap;

/**
 * The data directory of a node, as an operator handles it and as a start judges it. Except for a snapshot, the process
 * must not run meanwhile.
 */
public final class SimDirectory {
  private final SimCluster cluster;
  private final SimNode node;
  /** The records of databases that were set aside. They are taken over if the operator accepts a loss. */
  private TreeMap<Key, StoredRecord> aside = new TreeMap<>();
  /** Null while the volume is mounted. */
  private Snapshot volume;
  private Runnable outdated;
  private int stores;

  /** All that a directory holds at one time. A node may return to it several times. */
  public record Snapshot(MemoryReplicaStore store, Map<Bytes, Bytes> rows, Map<Key, StoredRecord> aside,
      CausalOracle.Copy seen) {}

  SimDirectory(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
    this.outdated = () -> {
      if (cluster.mutant().recognisesAnOlderCopy()) {
        node.onThrown(new IllegalStateException("a peer outdates the latest disk of node " + node.index()));
      }
    };
  }

  public Snapshot snapshot() {
    node.disk().sync();
    var copy = emptyStore();
    copy.continueFrom(store());
    return new Snapshot(copy, new TreeMap<>(node.disk().rows()), new TreeMap<>(aside),
        cluster.oracle().copy(node.index()));
  }

  public void returnTo(Snapshot snapshot) {
    node.disk().become(snapshot.store, snapshot.rows, snapshot.seen);
    aside = new TreeMap<>(snapshot.aside);
  }

  /** The directory is empty from now on. If the volume is not mounted, what was written without it is lost. */
  public void unmount() {
    volume = volume == null ? snapshot() : volume;
    returnTo(new Snapshot(emptyStore(), Map.of(), Map.of(), CausalOracle.Copy.EMPTY));
    node.forgetLease();
  }

  /** What was written without the volume is lost. */
  public void mount() {
    returnTo(volume);
    volume = null;
  }

  public boolean isMounted() { return volume == null; }

  /** The empty directory becomes a new disk of its node, by the answer of a member. */
  public void beginDisk(DiskReport answer) {
    begin(answer.known(), answer.known().of(node.id()));
    store().concern(cluster.oracle().slots());
    cluster.mutant().onForgotten(store());
  }

  public DirectoryLabel label(long generation) {
    return new DirectoryLabel(node.id(), generation, store().disks().known());
  }

  public DiskReport report() {
    return new DiskReport(node.id(), store().disks().known());
  }

  /** As the engine does before it opens. */
  public void follow(DiskVerdict verdict) {
    if (!verdict.isOutdated()) {
      return;
    }
    var former = snapshot();
    var slots = cluster.mutant().salvaged(verdict);
    var rows = new TreeMap<Bytes, Bytes>();
    if (!slots.isEmpty()) {
      former.rows.forEach((name, row) -> rows.put(name, LedgerRows.within(slots, name, row)));
    }
    var next = emptyStore();
    next.continueFrom(former.store);
    next.hints().all().clear();
    next.records().forEach((key, record) -> keepAside(key, record, slots));
    next.records().keySet().removeIf(key -> !slots.contains(key.slot()));
    var seen = new TreeMap<>(former.seen.seen());
    seen.keySet().removeIf(key -> !slots.contains(key.slot()));
    next.concern(cluster.oracle().slots());
    next.forgetActors();
    cluster.oracle().slots().stream().filter(slot -> !slots.contains(slot)).forEach(next::losePromises);
    var salvaged = new Snapshot(next, rows, aside, new CausalOracle.Copy(seen));
    returnTo(cluster.mutant().salvage(former, salvaged));
    begin(former.store.disks().known(), verdict.known());
  }

  private void keepAside(Key key, StoredRecord record, SlotSet salvaged) {
    if (!salvaged.contains(key.slot())) {
      aside.merge(key, record, StoredRecord::merge);
    }
  }

  /** The operator has accepted the loss of these slots. */
  void takeOver(SlotStep.AcceptLoss accept) {
    var slots = SlotSet.of(accept.slots().toArray());
    aside.entrySet().stream().filter(entry -> slots.contains(entry.getKey().slot()))
        .forEach(entry -> node.disk().performNow(new StoreStep.Merge(entry.getKey(), entry.getValue())));
  }

  /** The slot is whole, so keys that were set aside may be reaped. */
  void discard(int slot) {
    aside.keySet().removeIf(key -> key.slot() == slot);
  }

  /** @param restart runs if a peer outdates the directory while the process runs. Otherwise that is a violation */
  public void whenOutdated(Runnable restart) {
    outdated = restart;
  }

  void onOutdated() {
    outdated.run();
  }

  void begin(KnownDisks known, Disks earlier) {
    store().disks().write(known.with(node.id(), Disks.of(earlier.next(node.machine().wallMillis()))));
    store().disks().reopen();
  }

  private MemoryReplicaStore store() {
    return node.disk().store();
  }

  private MemoryReplicaStore emptyStore() {
    return new MemoryReplicaStore(store().clock(), cluster.kernel().stream("directory", 100 * stores++ + node.index()));
  }
}
