package dev.torc.verticles;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.engine.RocksEngine;
import dev.torc.verticles.config.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a node that are a part of the topology. A node keeps them at each start. They request a change only
 * if they differ from those at the last start. So a restart does not undo what an operator has changed since.
 */
record ConfiguredTopology(int weight, String zone, String dataCenter, int replicas) {
  static final String FILE = "place";
  private static final int WORDS = 4;

  static ConfiguredTopology of(NodeConfig config) {
    return new ConfiguredTopology(config.weight(), config.zone(), config.dataCenter(), config.cluster().replicas());
  }

  /** The settings at the last start; empty if an earlier release has not kept them. */
  static Optional<ConfiguredTopology> kept(RocksEngine engine) {
    return engine.load(FILE).flatMap(ConfiguredTopology::parse);
  }

  /** Empty if an earlier release has written the file. */
  static Optional<ConfiguredTopology> parse(byte[] file) {
    var words = new String(file, StandardCharsets.UTF_8).split(" ");
    return words.length == WORDS
        ? Optional.of(
            new ConfiguredTopology(Integer.parseInt(words[0]), words[1], words[2], Integer.parseInt(words[3])))
        : Optional.empty();
  }

  void keep(RocksEngine engine) {
    engine.save(FILE, (weight + " " + zone + " " + dataCenter + " " + replicas).getBytes(StandardCharsets.UTF_8));
  }

  /** These settings, but those of the last start where a change is left. */
  ConfiguredTopology without(List<OperatorChange> left, ConfiguredTopology last) {
    var weighed = left.stream().anyMatch(OperatorChange.Weigh.class::isInstance) ? last : this;
    var located = left.stream().anyMatch(OperatorChange.Relocate.class::isInstance) ? last : this;
    var replicated = left.stream().anyMatch(OperatorChange.Replicate.class::isInstance) ? last : this;
    return new ConfiguredTopology(weighed.weight, located.zone, located.dataCenter, replicated.replicas);
  }

  /** The changes that the operator has made in the configuration of this node. */
  List<OperatorChange> since(ConfiguredTopology last, NodeId self) {
    var changes = new ArrayList<OperatorChange>();
    if (weight != last.weight) {
      changes.add(new OperatorChange.Weigh(self, weight));
    }
    if (!zone.equals(last.zone) || !dataCenter.equals(last.dataCenter)) {
      changes.add(new OperatorChange.Relocate(self, zone, dataCenter));
    }
    if (replicas != last.replicas) {
      changes.add(new OperatorChange.Replicate("", replicas, false));
    }
    return changes;
  }
}
