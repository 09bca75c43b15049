package dev.torc.cluster.repair.hint;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The replicas of a key in the current ring.
 *
 * @param count N of a key by the policy of its prefix; 0: the ring's
 */
record Replicas(ToIntFunction<Key> count) {

  /** Empty until the cluster has formed. */
  List<NodeId> of(Key key, TaskContext context) {
    return context.ring().isEmpty()
        ? List.of()
        : context.ring().preferenceList(key.slot(), count.applyAsInt(key)).nodes();
  }

  boolean isMember(NodeId node, TaskContext context) {
    return context.ring().members().stream().anyMatch(member -> member.id().equals(node));
  }
}
