package dev.torc.verticles.client.reply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.detection.PeerHealth;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.KeyspaceScope;
import dev.torc.verticles.gossip.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Three nodes, as clients see them. */
class ClusterRepliesTest {
  private static final Ring RING = Ring
      .of(IntStream.range(0, 3).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "z", "d")).toList(), 3);

  private ClusterView view = view(List.of(member(1, 7001), member(2, 7002), member(3, 7003)));
  private static final LocalEnd PLAIN = new LocalEnd("h", false);

  private final ClusterReplies replies = new ClusterReplies(() -> view, false);

  @Test
  void theSlotMapIsMadeOnceAsLongAsNothingButLoadChanges() {
    var slots = replies.slots(PLAIN);
    view = view(
        view.members().stream().map(member -> member.withLoad(new NodeLoad(5, 5, 5)).withHeartbeat(9)).toList());
    assertThat(replies.slots(PLAIN)).isSameAs(slots);
  }

  @Test
  void theSlotMapFollowsANodeToItsNewAddress() {
    assertThat(ports()).containsOnly(7001L, 7002L, 7003L);
    view = view(List.of(member(1, 7001), member(2, 7009), member(3, 7003)));
    assertThat(ports()).containsOnly(7001L, 7009L, 7003L);
  }

  @Test
  void theSlotMapCoversEverySlotOnceWithOneNodeEach() {
    int next = 0;
    for (var range : items(replies.slots(PLAIN))) {
      assertThat(items(range)).hasSize(3);
      assertThat(items(range).get(0)).isEqualTo(RespValue.integer(next));
      next = (int) ((RespValue.Int) items(range).get(1)).value() + 1;
    }
    assertThat(next).isEqualTo(16_384);
  }

  @Test
  void withReplicasAnnouncedEachSlotNamesAllOfThem() {
    var slots = new ClusterReplies(() -> view, true).slots(PLAIN);
    assertThat(items(slots)).allSatisfy(range -> assertThat(items(range)).hasSize(5));
  }

  @Test
  void aNodeThatIsSuspectedAndOneThatIsDownAreSaidToBe() {
    var health = new HealthReport(List.of(new PeerHealth(new NodeId(2), 9, false, List.of(new NodeId(1))),
        new PeerHealth(new NodeId(3), 40, true, List.of(new NodeId(1), new NodeId(2)))), List.of());
    view = new ClusterView(view.self(), view.members(), RING, List.of(new NodeId(1)), true, PolicyTable.EMPTY, health);
    var lines = ((RespValue.Verbatim) replies.nodes(PLAIN)).text().lines().toList();
    assertThat(lines).hasSize(3);
    assertThat(lines.get(0)).contains(" host:7001@", " myself,master - 0 0 1 connected ");
    assertThat(lines.get(1)).contains(" host:7002@17002 master,fail?,phi=9.0,suspected-by=n1 - 0 ", " disconnected ");
    assertThat(lines.get(2)).contains(" host:7003@17003 master,fail,phi=40.0,suspected-by=n1+n2,noaddr - 0 ")
        .endsWith(" disconnected");
  }

  @Test
  void aNodeThatIsSuspectedOrDownIsAnnouncedInNoAnswer() {
    var all = view;
    for (boolean isDown : List.of(true, false)) {
      var health = new HealthReport(List.of(new PeerHealth(new NodeId(2), 9, isDown, List.of(new NodeId(1)))),
          List.of());
      view = new ClusterView(all.self(), all.members(), RING, List.of(new NodeId(1), new NodeId(3)), true,
          PolicyTable.EMPTY, health);
      assertThat(ports()).containsOnly(7001L, 7003L);
      assertThat(((RespValue.Verbatim) replies.nodes(PLAIN)).text().lines().toList().get(1)).endsWith("disconnected");
      assertThat(items(replies.shards(PLAIN)).get(1).toString()).contains("7002").contains("items=[]");
      var withReplicas = new ClusterReplies(() -> view, true).slots(PLAIN);
      assertThat(items(withReplicas)).allSatisfy(range -> assertThat(items(range)).hasSize(4));
    }
    view = all;
    assertThat(ports()).containsOnly(7001L, 7002L, 7003L);
  }

  @Test
  void aNodeWithAWrongClockIsNotAnnounced() {
    var all = view;
    view = new ClusterView(all.self(), all.members(), RING, all.alive(), true, PolicyTable.EMPTY,
        HealthReport.NONE.withWrongClocks(List.of(new NodeId(2))));
    assertThat(ports()).containsOnly(7001L, 7003L);
    view = new ClusterView(all.self(), all.members(), RING, all.alive(), false, PolicyTable.EMPTY, HealthReport.NONE);
    assertThat(ports()).as("this node's own clock").containsOnly(7002L, 7003L);
  }

  @Test
  void aNodeIsAnnouncedWhileItServesClients() {
    for (var service : List.of(Member.Service.STARTING, Member.Service.STOPPING)) {
      view = view(List.of(member(1, 7001), member(2, 7002).withService(service), member(3, 7003)));
      assertThat(ports()).as("node 2 is %s", service).containsOnly(7001L, 7003L);
    }
    view = view(List.of(member(1, 7001).withService(Member.Service.STARTING), member(2, 7002), member(3, 7003)));
    assertThat(ports()).as("the node that the client asks").containsOnly(7001L, 7002L, 7003L);
  }

  @Test
  void aClientWithTlsGetsThePortsForIt() {
    view = view(
        List.of(member(1, 7001).withPorts(new Member.ClientPorts(9001, 9101)), member(2, 7002), member(3, 7003)));
    var secure = new LocalEnd("h", true);
    assertThat(((RespValue.Verbatim) replies.nodes(secure)).text()).contains(" host:9101@17001 ");
    assertThat(replies.slots(secure).toString()).contains("9101").doesNotContain("9001");
    assertThat(replies.slots(PLAIN).toString()).contains("9001").doesNotContain("9101");
  }

  @Test
  void aNodeIsAnnouncedAtItsPortForClusterClientsIfItHasOne() {
    view = view(List.of(member(1, 7001).withPorts(new Member.ClientPorts(9001, 9101)), member(2, 7002),
        member(3, 7003).withPorts(new Member.ClientPorts(9003, 0))));
    assertThat(ports()).containsOnly(9001L, 7002L, 9003L);
    assertThat(((RespValue.Verbatim) replies.nodes(PLAIN)).text()).contains(" host:9001@17001 ", " host:7002@17002 ");
    assertThat(items(replies.shards(PLAIN)).getFirst().toString()).contains("9001").doesNotContain("7001");
  }

  @Test
  void theClientPortAnswersForTheClusterAndTheClusterPortForTheNode() {
    var own = view.slots().ranges(new NodeId(1));
    assertThat(KeyspaceScope.CLUSTER.slots(view)).isEqualTo(SlotRange.ALL);
    assertThat(KeyspaceScope.NODE.slots(view)).isEqualTo(own).isNotEqualTo(SlotRange.ALL);
  }

  @Test
  void ofANodeThatIsWellNothingIsSaidBesideItsAddress() {
    var health = new HealthReport(List.of(new PeerHealth(new NodeId(2), 7.9, false, List.of())), List.of());
    view = new ClusterView(view.self(), view.members(), RING, List.of(new NodeId(1), new NodeId(2), new NodeId(3)),
        true, PolicyTable.EMPTY, health);
    assertThat(((RespValue.Verbatim) replies.nodes(PLAIN)).text().lines().toList().get(1))
        .contains(" host:7002@17002 master - 0 ");
  }

  private List<Long> ports() {
    var ports = new ArrayList<Long>();
    items(replies.slots(PLAIN))
        .forEach(range -> ports.add(((RespValue.Int) items(items(range).get(2)).get(1)).value()));
    return ports;
  }

  private static List<RespValue> items(RespValue array) {
    return ((RespValue.Array) array).items();
  }

  private static Member member(int id, int port) {
    return Member.founding(new NodeId(id), "n" + id, 1, "host", port, port + 10_000, "z", "d", 1);
  }

  private static ClusterView view(List<Member> members) {
    return new ClusterView(members.getFirst(), members, RING, members.stream().map(Member::id).toList(), true,
        PolicyTable.EMPTY, HealthReport.NONE);
  }
}
