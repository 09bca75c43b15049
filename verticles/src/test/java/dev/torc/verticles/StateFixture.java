package dev.torc.verticles;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.detection.PeerHealth;
import dev.torc.cluster.network.message.Member;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineHost;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.meter.CommandMeters;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.time.SystemClock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The sources of a node's figures, with an engine but without a node. It is n1, which sees that n1 and n3 suspect n2,
 * and that n3 is healthy.
 */
public final class StateFixture implements AutoCloseable {
  public static final NodeId N2 = new NodeId(2);
  public static final NodeId N3 = new NodeId(3);
  public final NodeState state;

  public StateFixture(Path data) {
    var config = OneNode.config(data, Map.of());
    var engine = RocksEngine.open(NodeSettings.engine(config),
        EngineHost.ofThisMachine(SystemClock::now, new SecureRandom(), broken -> {}));
    var clients = new ClientRegistry(10, 1_000_000, 2_000);
    var shared = new SharedView(view(), ClusterKey.none(Optional.empty()));
    var meters = new CommandMeters(new SimpleMeterRegistry());
    state = NodeState.of(config, shared, engine, NodeSettings.memory(config, false), clients, meters, "0".repeat(40));
  }

  private static ClusterView view() {
    var members = IntStream.rangeClosed(1, 3).mapToObj(
        i -> Member.founding(new NodeId(i), "n" + i, 1, "host", 7_000 + i, 17_000 + i, "z", "d", 1)).toList();
    var ring = Ring.of(IntStream.rangeClosed(1, 3).mapToObj(i -> new RingMember(new NodeId(i), i - 1, 1, "z", "d"))
        .toList(), 3);
    var health = new HealthReport(List.of(new PeerHealth(N2, 9.25, false, List.of(new NodeId(1), N3)),
        new PeerHealth(N3, 0.5, false, List.of())), List.of());
    return new ClusterView(members.getFirst(), members, ring, List.of(new NodeId(1), N3), true, PolicyTable.EMPTY,
        health);
  }

  @Override
  public void close() {
    state.engine().close();
  }
}
