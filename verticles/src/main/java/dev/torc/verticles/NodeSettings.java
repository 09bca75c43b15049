package dev.torc.verticles;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.GossipConfig;
import dev.torc.cluster.membership.start.StartConfig;
import dev.torc.cluster.network.message.Member;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.ValueSizes;
import dev.torc.verticles.start.Inquiry;
import java.util.List;

/** The settings of the parts of a node, derived from its configuration. */
final class NodeSettings {
  private static final int MAX_QUEUED_STEPS = 65_536;

  private NodeSettings() {}

  static EngineConfig engine(NodeConfig config) {
    var engine = config.engine();
    return new EngineConfig(config.data(), engine.shards(), engine.blockCacheBytes(), engine.memtableBytes(),
        engine.hotRecordsBytes(), engine.fsync(),
        MAX_QUEUED_STEPS, engine.queueLimitBytes(), config.maxClockSkewMillis(), engine.lowSpaceBytes(),
        config.antiEntropy().rebuildEveryMillis(), config.hint().maxAgeMillis());
  }

  /** @param hasData whether there are values whose size is not known */
  static NodeMemory memory(NodeConfig config, boolean hasData) {
    var client = config.client();
    var peer = config.peer();
    return new NodeMemory(new ByteBudget(client.inputLimitBytes()), new ByteBudget(client.replyLimitBytes()),
        new ByteBudget(peer.inputLimitBytes()), new ByteBudget(peer.queueLimitBytes()),
        new ValueSizes(hasData ? client.maxBulkBytes() : 0));
  }

  static GossipConfig gossip(NodeConfig config) {
    var gossip = config.gossip();
    var usual = DetectionConfig.DEFAULT;
    var detection = new DetectionConfig(gossip.suspectAt(), usual.probeMillis(), usual.helpers(),
        (int) gossip.downAfterMillis(), usual.monitors());
    return new GossipConfig(config.cluster().name(), (int) gossip.intervalMillis(), gossip.fanout(),
        GossipConfig.MAX_DATAGRAM_BYTES,
        detection, config.cluster().expect(), config.cluster().replicas(), (int) config.maxClockSkewMillis());
  }

  static StartConfig start(NodeConfig config) {
    return new StartConfig(config.cluster().name(), config.name(),
        new Address(config.announceHost().orElse(config.bind()), config.peer().port()), Inquiry.seeds(config),
        config.topology().join(), new OwnRestore(config).others(), PolicyTable.configured(config.cluster().policies()));
  }

  static List<Address> seeds(NodeConfig config) {
    return config.cluster().seeds().stream().map(seed -> new Address(seed.host(), seed.peerPort())).toList();
  }

  private static Member.ClientPorts ports(NodeConfig config) {
    var tls = config.tls();
    return new Member.ClientPorts(config.clusterPort().number(),
        tls.clusterPort().isOn() ? tls.clusterPort().number() : tls.port(),
        new Member.SentinelPorts(config.sentinel().plain().number(), config.sentinel().secure().number(), tls.port()));
  }

  /** @param life a random number, new at each start */
  static Member self(NodeConfig config, NodeIdentity identity, long life) {
    return Member.founding(identity.id(), config.name(), identity.generation(),
        config.announceHost().orElse(config.bind()), config.client().port(),
        config.peer().port(), config.zone(), config.dataCenter(), config.weight())
        .withPorts(ports(config)).withService(Member.Service.STARTING).inLife(life);
  }
}
