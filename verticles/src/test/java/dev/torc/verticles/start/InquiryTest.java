package dev.torc.verticles.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.start.StartEffect;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts, and its seed answers as a member that demands no key. */
class InquiryTest {
  @TempDir
  Path directory;
  private TellingPeer seed;

  @BeforeEach
  void open() throws IOException {
    seed = new TellingPeer();
    seed.says(member(2));
  }

  @AfterEach
  void close() throws IOException {
    seed.close();
  }

  private Member member(int id) {
    return Member.founding(new NodeId(id), "n" + id, 1, "127.0.0.1", 1, seed.port(), "", "", 1)
        .withStanding(MemberState.NORMAL, 1, id);
  }

  private Inquiry begun(String key, String value) {
    var config = OneNode.config(directory, Map.of("cluster.seeds", "127.0.0.1:" + (seed.port() - 10_000), key, value));
    var inquiry = new Inquiry(config);
    var members = MembersFile.in(directory);
    inquiry.findKey(new StartEffect.Ask(Inquiry.seeds(config), members.stream().findFirst(), members), false)
        .ifPresent(why -> {
          throw new StartException(why);
        });
    return inquiry;
  }

  private void wasClosedMember() {
    var self = member(1).withAccess(MemberAccess.NONE.with(new MemberAccess.KeyState(1, false, true)));
    NodeIdentity.comeBack(directory, self.id(), 1, MembersFile.NAME, MembersFile.encode(List.of(self, member(2))));
  }

  @Test
  void aNewNodeWithAPasswordCanJoinAClusterThatDemandsNoKeyYet() {
    assertThat(begun("requirepass", "password").key().stage()).isEqualTo(Stage.OPEN);
  }

  @Test
  void aFounderWithAPasswordDoesNotOpenForAFounderWithoutOne() {
    seed.says(member(2).withStanding(MemberState.FOUNDING, 0, Member.NO_POSITION));

    assertThat(begun("requirepass", "password").key().stage()).isEqualTo(Stage.PROVISIONAL);
  }

  @Test
  void aNodeThatIsToJoinIsRefusedByASeedThatEndsItsConnectionsAndNotByASilentOne() throws Exception {
    var inquiry = begun("topology.join", "yes");
    StartEffect.Ask ask;
    Thread accepting;
    try (var other = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      ask = new StartEffect.Ask(List.of(new Address("127.0.0.1", other.getLocalPort())), Optional.empty(), List.of());
      accepting = Thread.ofVirtual().start(() -> endEachConnection(other));
      inquiry.ask(ask.nodes());
      assertThat(inquiry.findKey(ask, true).orElseThrow()).contains("torc.cluster.name", "torc.tls.peers");
    }
    // The port stays open until the thread has left its accept.
    accepting.join();
    inquiry.ask(ask.nodes());
    assertThat(inquiry.findKey(ask, true)).isEmpty();
  }

  /** A member that dies while it takes the node in also ends the connection. */
  @Test
  void aJoinIsRefusedOnlyByANodeThatEndsItsConnectionRepeatedly() throws IOException {
    var inquiry = begun("topology.join", "yes");
    try (var other = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      var address = new Address("127.0.0.1", other.getLocalPort());
      Thread.ofVirtual().start(() -> endEachConnection(other));

      assertThat(inquiry.join(address, member(1))).isEmpty();
      assertThat(inquiry.join(address, member(1))).isEmpty();
      assertThat(inquiry.join(address, member(1)).orElseThrow().refusal().orElseThrow())
          .contains("ended the connection before its answer");
    }
  }

  private static void endEachConnection(ServerSocket server) {
    try {
      while (!server.isClosed()) {
        server.accept().close();
      }
    } catch (IOException closed) {
      assertThat(server.isClosed()).isTrue();
    }
  }

  @Test
  void aNewNodeWithASecretRefusesSuchASeed() {
    assertThatThrownBy(() -> begun("cluster.secret", "the-secret-of-the-cluster")).isInstanceOf(StartException.class)
        .hasMessageContaining("demands no key yet, but this node has a torc.cluster.secret");
  }

  @Test
  void aMemberThatHasTheKeyStaysClosedAndTakesNoAnswerWithoutAProof() {
    wasClosedMember();
    var kept = ClusterKey.none(Optional.empty());
    kept.take("key", Stage.CLOSED);
    kept.keepIn(directory);
    var start = begun("name", "n1");

    assertThat(start.key().stage()).isEqualTo(Stage.CLOSED);
    assertThat(start.ask(List.of(new Address("127.0.0.1", seed.port()))).all()).isEmpty();
  }

  @Test
  void aMemberThatHasLostTheKeyDoesNotStartWithoutIt() {
    wasClosedMember();

    assertThatThrownBy(() -> begun("name", "n1")).isInstanceOf(StartException.class)
        .hasMessageContaining("torc.key is missing");
  }
}
