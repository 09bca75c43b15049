package dev.torc.verticles;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.topology.FormerLayout;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.verticles.gossip.Keeping;
import dev.torc.verticles.gossip.Topologies;
import dev.torc.verticles.start.MembersFile;
import dev.torc.verticles.start.StartFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a node keeps of the cluster for its next start, as metadata of its engine.
 *
 * @param keepIdentity makes the node's identity a lasting one
 */
record ClusterFiles(RocksEngine engine, NodeId self, ConfiguredTopology configured, ConfiguredUsers users,
    Runnable keepIdentity) implements Keeping {
  static final String TOPOLOGY = StartFiles.TOPOLOGY;
  /** The file of policies that clients set at run time. The next start reads it. */
  static final String POLICIES = "policies";
  static final String FORMER_LAYOUT = "former-layout";
  private static final String VOTES = MetadataBackup.VOTES;

  /** For a node whose identity is on its disk. */
  ClusterFiles(RocksEngine engine, NodeId self, ConfiguredTopology configured, ConfiguredUsers users) {
    this(engine, self, configured, users, () -> {});
  }

  /** @param heard the latest topology that another member told before this start; empty if none did */
  Topologies.Saved saved(Optional<Topology> heard) {
    var kept = engine.load(TOPOLOGY).map(TopologyCodec::decodeTopology);
    var later = heard.filter(it -> it.hasMember(self) && it.epoch() > kept.map(Topology::epoch).orElse(0L))
        .or(() -> kept);
    var votes = engine.load(VOTES).map(TopologyCodec::decodeVotes);
    var changes = new ArrayList<OperatorChange>(users.since(ConfiguredUsers.kept(engine)));
    ConfiguredTopology.kept(engine).ifPresent(last -> changes.addAll(configured.since(last, self)));
    var former = engine.load(FORMER_LAYOUT).filter(it -> it.length > 0).map(FormerLayout::decode);
    former.ifPresent(layout -> changes.removeIf(layout::overrides));
    if (changes.isEmpty()) {
      RocksEngine.outlastStall(() -> configured(List.of()));
    }
    return new Topologies.Saved(later, votes, votes.isEmpty() && engine.slots().isCatchingUp(), changes, former);
  }

  @Override
  public void members(List<Member> members) {
    keepIdentity.run();
    engine.save(MembersFile.NAME, MembersFile.encode(members));
  }

  @Override
  public void policies(PolicyTable policies) {
    engine.save(POLICIES, PolicyCodec.encode(policies));
  }

  @Override
  public void topology(Topology topology) {
    engine.save(TOPOLOGY, TopologyCodec.encode(topology));
  }

  @Override
  public void votes(AcceptorState votes) {
    engine.save(VOTES, TopologyCodec.encode(votes));
  }

  /** The users come first, and are saved together. */
  @Override
  public void configured(List<OperatorChange> left) {
    if (left.stream().noneMatch(OperatorChange.ChangeUsers.class::isInstance)) {
      ConfiguredTopology.kept(engine).map(last -> configured.without(left, last)).orElse(configured).keep(engine);
      users.keep(engine);
    }
  }

  @Override
  public void dropFormerLayout() {
    engine.save(FORMER_LAYOUT, new byte[0]);
  }

  @Override
  public void onRing(Ring ring) {
    engine.onRing(ring, self);
  }
}
