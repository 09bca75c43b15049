package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.StringClients;

/** What the settings of a seed must have, so that a mutant is likely to do harm. The search skips other seeds. */
enum Need {
  NO_FAULT,
  /** With fewer replicas, more quorums meet in one node. */
  THREE_REPLICAS,
  BUSY_CLIENTS,
  STORMS,
  HOT_KEY,
  LOST_MESSAGES,
  LATE_MESSAGES,
  DUPLICATES,
  POWER_CUTS,
  DISK_ERRORS,
  UNSYNCED_WRITES,
  KEPT_WRITES,
  FEW_HINTS,
  FAR_CLOCKS,
  REAPING;

  boolean isMetBy(long seed) {
    var config = SimConfig.of(seed);
    return switch (this) {
      case NO_FAULT -> config.isCalm();
      case THREE_REPLICAS -> config.replicas() == 3;
      case BUSY_CLIENTS -> config.clients() >= 4 && config.thinkMillis() <= 20;
      case STORMS -> config.storms();
      case HOT_KEY -> StringClients.hasHotKey(seed);
      case LOST_MESSAGES -> config.loss() >= 0.05;
      case LATE_MESSAGES -> config.tail() >= 0.05;
      case DUPLICATES -> config.doubled() > 0;
      case POWER_CUTS -> config.powerCuts();
      case DISK_ERRORS -> config.diskErrors();
      case UNSYNCED_WRITES -> config.sync() != SimConfig.Sync.ALWAYS;
      case KEPT_WRITES -> !config.mayLoseWrites();
      case FEW_HINTS -> SimCluster.hasFewHints(new SimKernel(seed, false));
      case FAR_CLOCKS -> config.farJumps();
      case REAPING -> !config.farJumps();
    };
  }
}
