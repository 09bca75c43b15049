package dev.torc.verticles.config;

import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.verticles.config.file.Settings;

/**
 * How a node joins a cluster, and how it moves slots.
 *
 * @param join whether a node that is no member yet asks the seeds to take it in. Otherwise it founds a cluster
 * @param replaces the name of a member that is gone for good, and whose place the node takes; empty for none
 * @param maxBytesPerSecond how much the node copies for slots that move, unless an operator has set another pace;
 *   {@link ByteRate#UNLIMITED} for no limit
 */
public record TopologySettings(boolean join, String replaces, long maxBytesPerSecond) {
  public TopologySettings {
    if (!replaces.isEmpty()) {
      Allowed.word("torc.topology.replaces", replaces);
    }
    if (maxBytesPerSecond != ByteRate.UNLIMITED) {
      Allowed.bytes("torc.topology.max-bytes-per-second", maxBytesPerSecond, 64L << 10, 1L << 30);
    }
  }

  static TopologySettings from(Settings settings) {
    return new TopologySettings(settings.flag("torc.topology.join"), settings.text("torc.topology.replaces"),
        settings.autoOrBytes("torc.topology.max-bytes-per-second", ByteRate.UNLIMITED));
  }
}
