package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Follows each {@link Census} of the reaper. Members raise the numbers of their disks, and the replicas of this node's
 * slots store these numbers. So a copy of a disk from before the census is recognised. A member that fails in either
 * counts as silent.
 *
 * <p>
 * Each raise costs a sync. So only those members raise whose copies may hold a key of these slots: their keepers, and
 * each other member until it has raised once without hints under the present ring.
 */
final class Witnessing {
  private final ReapingConfig config;
  /** The members whose last stored number is from a time without hints. */
  private final Set<NodeId> quiet = new TreeSet<>();
  /** Of this node's slots. Without keepers, both are computed again. */
  private final Set<NodeId> keepers = new TreeSet<>();
  private final Set<NodeId> owners = new TreeSet<>();
  /** The greatest N of a deleted key so far. A key with a greater one waits for the next round. */
  private int mostReplicas;

  Witnessing(ReapingConfig config) {
    this.config = config;
  }

  /** Returns the key's N. */
  int onKey(int replicas) {
    if (replicas > mostReplicas) {
      mostReplicas = replicas;
      keepers.clear();
    }
    return replicas;
  }

  void onRing(boolean isOther) {
    keepers.clear();
    if (isOther) {
      quiet.clear();
    }
  }

  void begin(Census census, TaskContext context, Consumer<TaskContext> then) {
    var ring = context.ring();
    if (keepers.isEmpty()) {
      findKeepers(ring, context.self());
    }
    var holders = census.holders();
    quiet.removeIf(member -> holders.getOrDefault(member, false));
    var spared = new TreeSet<>(quiet);
    spared.removeAll(keepers);
    var due = holders.keySet().stream().filter(member -> !spared.contains(member)).toList();
    raise(due, owners.stream().filter(holders::containsKey).toList(), context, (failed, later) -> {
      if (later.ring().digest() == ring.digest()) {
        due.stream().filter(member -> !holders.get(member) && !failed.contains(member)).forEach(quiet::add);
      }
      census.onWitnessed(failed, spared, later.now());
      then.accept(later);
    });
  }

  private void findKeepers(Ring ring, NodeId self) {
    keepers.add(self);
    owners.clear();
    for (var range : ring.firstReplicaRanges(self)) {
      for (int slot = range.from(); slot <= range.to(); slot = ring.endOfKeepers(slot)) {
        keepers.addAll(ring.keepers(slot, Math.max(mostReplicas, ring.replicas())));
        owners.addAll(ring.preferenceList(slot).nodes());
      }
    }
  }

  private interface Ended {
    void on(Set<NodeId> failed, TaskContext context);
  }

  private void raise(List<NodeId> due, List<NodeId> replicas, TaskContext context, Ended ended) {
    var failed = new TreeSet<NodeId>();
    var raised = new TreeMap<NodeId, Disks>();
    if (replicas.isEmpty()) {
      ended.on(new TreeSet<>(due), context);
      return;
    }
    context.askEach(due, member -> new DiskStep.Raise(true), config.timeoutMillis(), (member, answer) -> {
      if (answer instanceof StoreAnswer.Witnessed(var known)) {
        raised.put(member, known.of(member));
      } else {
        failed.add(member);
      }
    }, later -> {
      var step = new DiskStep.Witness(new KnownDisks(raised));
      later.askEach(replicas, replica -> step, config.timeoutMillis(), (replica, answer) -> {
        if (!(answer instanceof StoreAnswer.Witnessed)) {
          failed.add(replica);
        }
      }, last -> ended.on(failed, last));
    });
  }
}
