package dev.torc.verticles.config;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The cluster that a node belongs to.
 *
 * @param name the cluster's name; nodes of other clusters are ignored
 * @param seeds nodes that are asked for the members at the start
 * @param expect the number of nodes that form the cluster
 * @param replicas N
 * @param levels of the requests that name none
 * @param crossSlot whether one command may name keys of several slots
 * @param announceReplicas whether the slot map also names the other replicas of a slot
 * @param policies the policies of key prefixes, until a client changes them
 */
public record ClusterSettings(String name, List<Seed> seeds, int expect, int replicas, DefaultLevels levels,
    boolean crossSlot, boolean announceReplicas, SortedMap<Bytes, Policy> policies) {

  public ClusterSettings {
    Allowed.word("torc.cluster.name", name);
    seeds = List.copyOf(seeds);
    Allowed.count("torc.cluster.expect", expect, 1, 1_000);
    Allowed.count("torc.cluster.replicas", replicas, 1, 16);
    Allowed.count("torc.cluster.read-level", levels.read().required(replicas), 1, replicas);
    Allowed.count("torc.cluster.write-level", levels.write().required(replicas), 1, replicas);
    PolicySettings.check(policies, replicas, levels.read(), levels.write());
  }

  static ClusterSettings from(Settings settings) {
    int replicas = settings.count("torc.cluster.replicas");
    Allowed.count("torc.cluster.replicas", replicas, 1, 16);
    var levels = new DefaultLevels(level(settings, "torc.cluster.read-level", false, replicas),
        level(settings, "torc.cluster.write-level", true, replicas));
    return new ClusterSettings(settings.text("torc.cluster.name"),
        settings.texts("torc.cluster.seeds").stream().map(Seed::parse).toList(), settings.count("torc.cluster.expect"),
        replicas, levels, settings.flag("torc.cluster.cross-slot"),
        settings.flag("torc.cluster.announce-replicas"), PolicySettings.from(settings));
  }

  private static Optional<Level> level(Settings settings, String key, boolean isWrite, int replicas) {
    if (settings.text(key).equalsIgnoreCase(DefaultLevels.AUTO_WORD)) {
      return Optional.empty();
    }
    try {
      var level = Level.parse(settings.text(key));
      if (level.required(replicas) <= replicas && (isWrite || !level.equals(Level.ANY))) {
        return Optional.of(level);
      }
    } catch (IllegalArgumentException unknown) {
      // The exception below lists the allowed levels.
    }
    throw new ConfigException(key, settings.text(key),
        "auto, " + (isWrite ? "any, " : "") + "one, quorum, all, sloppy, local_quorum, each_quorum, strong, or 1 to "
            + replicas + " (torc.cluster.replicas)");
  }
}
