package dev.torc.cluster.data.policy;

import dev.torc.cluster.data.time.Hlc;

/**
 * The policies of a node. A policy that was set at run time is gossiped and persisted, and replaces the configured
 * policy of the same prefix. A configured policy stays on its node, so it ends when its line is removed and the node
 * restarts. The configuration must be the same on all nodes, because it can set N.
 */
public record PolicyLayers(PolicyTable configured, PolicyTable changed) {
  public static final PolicyLayers EMPTY = new PolicyLayers(PolicyTable.EMPTY, PolicyTable.EMPTY);
  private static final long RESTORED_HLC = Hlc.atMillis(1);

  /**
   * The policies of a backup, as if clients had set all of them. Otherwise a new node whose configuration lacks a
   * policy would look for some keys on other nodes.
   */
  public static PolicyTable restored(PolicyTable whole) {
    return PolicyTable.of(whole.entries().stream()
        .map(it -> new PolicyEntry(it.prefix(), it.policy(), Math.max(it.hlc(), RESTORED_HLC), it.node())).toList());
  }

  /** At a start, the configuration takes its {@link #restored} policies back, unless it gives them another N. */
  public static PolicyLayers atStart(PolicyTable configured, PolicyTable stored) {
    return new PolicyLayers(configured, PolicyTable.of(stored.entries().stream().filter(it -> it.hlc() != RESTORED_HLC
        || !configured.at(it.prefix()).map(Policy::replicas).equals(it.policy().map(Policy::replicas))).toList()));
  }

  /** Both layers as one table. */
  public PolicyTable whole() {
    return changed.over(configured);
  }

  public PolicyLayers withChanged(PolicyTable newChanged) {
    return new PolicyLayers(configured, newChanged);
  }
}
