package dev.torc.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.MembershipNotice.Named;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.security.Handshake.Demand;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who becomes a node of a cluster that has a password or a secret. */
class AdmissionTest {
  private static final String PASSWORD = "the-password";
  private static final String GUARD = "requirepass=" + PASSWORD;
  private static final String JOIN = "topology.join=yes";
  private static final Member STRANGER = Member.founding(new NodeId(7), "stranger", 1, "127.0.0.1", 1, 2, "", "", 1);

  @TempDir
  Path directory;
  private Nodes nodes;

  @BeforeEach
  void prepare() {
    nodes = new Nodes(directory);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private static byte[] framed(byte[] message) {
    var frames = new FrameQueue(1 << 16, 1 << 20);
    frames.offer(message);
    return frames.next();
  }

  private Socket connect(String node) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), nodes.peerPort(node));
    socket.setSoTimeout(60_000);
    return socket;
  }

  /** Each kind of first frame, in each format, gets the demand. Its repetition ends the connection. */
  private void assertTellsNothing(String node) throws IOException {
    for (int format = Format.FIRST; format <= Format.CURRENT; format++) {
      for (var first : List.of(new StateRequest("torc", format).encode(),
          new PeerHello("torc", STRANGER.id(), format).encode(),
          new MembershipNotice("torc", 1, 0, Named.of(STRANGER), Named.of(STRANGER), STRANGER.id()).encode(),
          new JoinRequest("torc", STRANGER.inFormat(format), "", true).encode())) {
        try (var socket = connect(node)) {
          var demand = framed(Demand.OF_MEMBER.encode());
          socket.getOutputStream().write(framed(first));
          assertThat(socket.getInputStream().readNBytes(demand.length)).isEqualTo(demand);
          socket.getOutputStream().write(framed(first));
          assertThat(socket.getInputStream().readAllBytes()).isEmpty();
        }
      }
    }
  }

  private NodeId id(String node) {
    return NodeIdentity.inDirectory(nodes.data(node)).id();
  }

  private Optional<String> key(String node) {
    return ClusterKey.read(nodes.data(node), Optional.empty()).own();
  }

  @Test
  void onlyANodeThatLogsInAsAnAdministratorJoins() throws IOException {
    nodes.start("a", GUARD, "users=shop on >shop-pass ~* +@all -@admin");
    var seed = nodes.seeds("a");
    nodes.awaitUp("a", PASSWORD, 1);
    assertTellsNothing("a");

    assertThatThrownBy(() -> nodes.start("b", seed, JOIN)).hasMessageContaining("this node has no password");
    assertThatThrownBy(() -> nodes.start("b", seed, JOIN, "requirepass=guess"))
        .hasMessageContaining("the password of default is wrong");
    assertThatThrownBy(() -> nodes.start(nodes.config("b", seed, JOIN).with(Credential.of("shop", "shop-pass"))))
        .hasMessageContaining("shop is no administrator");
    var stolen = new Credential("default", Credential.of("", PASSWORD).hash(), "");
    assertThatThrownBy(() -> nodes.start(nodes.config("b", seed, JOIN).with(stolen)))
        .hasMessageContaining("is not enough");
    assertThatThrownBy(() -> nodes.start("b", seed)).hasMessageContaining("demands the cluster key");
    assertThat(nodes.ask("a", PASSWORD, "INFO torc")).contains("ring_nodes:1", "cluster_key:demanded");

    nodes.await("the council decides", () -> nodes.ask("a", PASSWORD, "ACL SETUSER other").equals("+OK"));
    nodes.start(nodes.config("b", seed, JOIN).with(Credential.of("", PASSWORD)));
    nodes.awaitUp("a", PASSWORD, 2);
    assertThat(key("b")).isPresent().isEqualTo(key("a"));
    assertThat(nodes.log() + nodes.ask("b", PASSWORD, "INFO all") + nodes.ask("b", PASSWORD, "CONFIG GET *"))
        .contains("has logged in as default").doesNotContain(key("a").orElseThrow(), PASSWORD);
    assertThat(nodes.log()).contains("Z user=- address=127.0.0.1:" + nodes.peerPort("b") + " db=0 command=JOIN \"b\"");
  }

  @Test
  void foundersWithOnePasswordComeToOneKeyAndLeaveAFounderWithoutItOut() {
    var three = "cluster.expect=3";
    nodes.start("stranger", three, nodes.seeds("b", "c"), "bind=0.0.0.0", "announce.host=127.0.0.1");
    var strangers = key("stranger");
    nodes.start("c", GUARD, three, nodes.seeds("b", "stranger"));
    nodes.start("b", GUARD, three, nodes.seeds("a"));
    nodes.await("the stranger is refused", () -> nodes.log().contains("this node has no password"));
    nodes.stop("stranger");
    nodes.start("a", GUARD, three);
    for (var node : List.of("a", "b", "c")) {
      nodes.awaitUp(node, PASSWORD, 3);
      assertThat(nodes.ask(node, PASSWORD, "INFO torc")).doesNotContain("stranger");
    }
    assertThat(key("stranger")).isEqualTo(strangers).isNotEqualTo(key("c"));
  }

  @Test
  void aPasswordThatIsSetWhileAMemberIsDownClosesTheClusterAndLetsThatMemberBackIn() throws IOException {
    var settings = new String[] {"cluster.expect=3", "cluster.replicas=3", nodes.seeds("a", "b")};
    List.of("a", "b", "c").forEach(node -> nodes.start(node, settings));
    nodes.await("all have the key", () -> List.of("a", "b").stream()
        .allMatch(node -> nodes.ask(node, "", "INFO torc").contains("cluster_key:ready")));
    nodes.stop("c");
    try (var older = connect("a"); var current = connect("a"); var udp = new DatagramSocket()) {
      var hello = framed(new PeerHello("torc", id("b"), Format.SIXTH).encode());
      older.getOutputStream().write(hello);
      assertThat(older.getInputStream().readNBytes(hello.length)).hasSameSizeAs(hello);
      current.getOutputStream().write(framed(new PeerHello("torc", id("b"), Format.CURRENT).encode()));
      assertThat(current.getInputStream().readNBytes(hello.length)).hasSameSizeAs(hello);

      assertThat(nodes.ask("a", "", "CONFIG SET requirepass " + PASSWORD)).isEqualTo("+OK");
      assertTellsNothing("a");
      assertThat(older.getInputStream().readAllBytes()).isEqualTo(framed(Demand.OF_MEMBER.encode()));
      assertThat(nodes.ask("a", PASSWORD, "SET k v")).isEqualTo("+OK");

      var syn = GossipCodec.encode(new GossipMessage.Syn("torc", 0, 1, 0, 0, 0, List.of(STRANGER), List.of()),
          Format.FIFTH);
      udp.send(new DatagramPacket(syn, syn.length, InetAddress.getLoopbackAddress(), nodes.peerPort("a")));
      nodes.start("c", settings);
      assertTellsNothing("c");
      nodes.awaitUp("c", PASSWORD, 3);
      assertThat(current.getInputStream().readAllBytes()).isEqualTo(framed(Demand.OF_MEMBER.encode()));
      udp.setSoTimeout(1);
      assertThatThrownBy(() -> udp.receive(new DatagramPacket(new byte[2000], 2000))).hasMessageContaining("timed out");
    }
    nodes.stop("c");
    // While the last heartbeat of c spreads, a new process waits instead of taking its identity.
    nodes.awaitUp("a", PASSWORD, 2);
    nodes.awaitUp("b", PASSWORD, 2);
    DirectoryTree.delete(nodes.data("c"));
    assertThatThrownBy(() -> nodes.start("c", settings)).hasMessageContaining("this node has no password");
    nodes.start(nodes.config("c", settings).with(Credential.of("", PASSWORD)));
    assertThat(nodes.log()).contains("takes over its identity");
    assertThat(nodes.ask("c", PASSWORD, "GET k")).isEqualTo("'v'");
  }

  @Test
  void aNodeStaysClosedWithoutItsSettingsAndWithoutItsKeyFile() throws IOException {
    nodes.start("a", "bind=0.0.0.0", "announce.host=127.0.0.1");
    nodes.awaitUp("a", "", 1);
    nodes.stop("a");
    Files.delete(nodes.data("a").resolve(ClusterKey.FILE));
    nodes.start("a");

    assertTellsNothing("a");
    try (var socket = connect("a")) {
      var chunks = new FrameQueue(4096, 1 << 20);
      chunks.offer(new byte[10_000]);
      socket.getOutputStream().write(chunks.next());
      assertThat(socket.getInputStream().readAllBytes()).isEmpty();
    }
  }

  @Test
  void aSecretNeedsNoTlsAndNoPasswordReplacesIt() {
    var secret = "cluster.secret=the-secret-of-the-cluster";
    nodes.start("a", GUARD, secret);
    var seed = nodes.seeds("a");
    nodes.await("the council decides", () -> nodes.ask("a", PASSWORD, "ACL SETUSER other").equals("+OK"));

    assertThatThrownBy(() -> nodes.start("b", seed, JOIN, GUARD)).hasMessageContaining("Give this node the same one");
    assertThatThrownBy(() -> nodes.start("b", seed, JOIN, GUARD, "cluster.secret=some-other-text-entirely"))
        .hasMessageContaining("does not have the torc.cluster.secret of this node");
    nodes.start("b", seed, JOIN, secret);
    nodes.awaitUp("a", PASSWORD, 2);
  }

  /** The council gets one configured user in each tick, and the default user last. */
  @Test
  void aChangeOfTheDefaultUserRightAfterTheFoundingKeepsTheConfiguredPassword() {
    nodes.start("a", GUARD, "users=u1 off\nu2 off\nu3 off\nu4 off\nu5 off\nu6 off\nu7 off\nu8 off");
    nodes.await("the council decides", () -> nodes.ask("a", PASSWORD, "ACL SETUSER default -keys").equals("+OK"));

    assertThat(nodes.ask("a", "", "PING")).startsWith("-NOAUTH");
  }

  @Test
  void aNewRequirepassRescuesAClusterWhoseDefaultUserIsOff() {
    nodes.start("a", GUARD);
    nodes.await("the council decides", () -> nodes.ask("a", PASSWORD, "ACL SETUSER root on >lost +@all").equals("+OK"));
    assertThat(nodes.ask("a", "root lost", "ACL SETUSER default off")).isEqualTo("+OK");
    nodes.stop("a");
    nodes.start("a", GUARD);
    assertThat(nodes.ask("a", "", "AUTH " + PASSWORD)).startsWith("-WRONGPASS");
    nodes.stop("a");
    nodes.start("a", "requirepass=second");

    assertThat(nodes.ask("a", "", "AUTH second")).isEqualTo("+OK");
  }
}
