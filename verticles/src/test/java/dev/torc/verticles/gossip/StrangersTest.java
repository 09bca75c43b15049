package dev.torc.verticles.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.network.message.Member;
import dev.torc.verticles.security.ClusterKey;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrangersTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final List<Member> MEMBERS = List.of(member(1, "192.0.2.1"), member(2, "2001:db8::2"));

  @AfterAll
  static void close() {
    VERTX.close().await();
  }

  @ParameterizedTest
  @CsvSource({"true, 192.0.2.9, true", "false, 192.0.2.9, false", "true, 127.0.0.1, false", "true, 192.0.2.1, false",
      "true, 2001:db8:0:0:0:0:0:2, false", "true, 2001:db8::3, true"})
  void theProtectedModeAdmitsOnlyThisMachineAndTheMembers(boolean isProtected, String sender, boolean isStranger) {
    var view = new ClusterView(MEMBERS.getFirst(), MEMBERS, Ring.empty(), List.of(), true, PolicyTable.EMPTY,
        HealthReport.NONE);
    var strangers = new Strangers(new SharedView(view, ClusterKey.none(Optional.empty())), () -> isProtected);

    assertThat(strangers.has(VERTX, SocketAddress.inetSocketAddress(17_001, sender))).isEqualTo(isStranger);
  }

  private static Member member(int id, String host) {
    return Member.founding(new NodeId(id), "n" + id, 1, host, 7_001, 17_001, "", "", 1);
  }
}
