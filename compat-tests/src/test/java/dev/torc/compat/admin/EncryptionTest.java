package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.environment.Requirement;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.client.CountingClients;
import dev.torc.compat.client.TlsClients;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.verticles.security.ClientTls;
import io.vertx.core.net.ClientSSLOptions;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.HostAndPort;

/** A cluster with TLS for clients and between nodes, and sealed gossip. */
@Tag("system")
class EncryptionTest {
  private static final int TLS_ABOVE = 4_000;
  private static final String WITHOUT_BORINGSSL = " -Dio.netty.handler.ssl.noOpenSsl=true";

  private static Path files;
  private static Cluster cluster;

  @BeforeAll
  static void start() {
    files = certificates("tls-files");
    cluster = Cluster.start("tls", 3, Map.of(), "tls.port=auto", "tls.peers=required", "request.timeout=10s",
        "tls.cert-file=" + files.resolve("localhost.pem"), "tls.key-file=" + files.resolve("localhost-key.pem"),
        "tls.ca-cert-file=" + files.resolve("ca.pem"), "cluster.secret-file=" + files.resolve("secret"));
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static Path certificates(String name) {
    var directory = Cluster.fresh(name);
    var made = Torc.run("certificates", "--out", directory.toString(), "--client", "shop", "localhost,127.0.0.1");
    assertThat(made.exit()).as(made.text()).isZero();
    return directory;
  }

  private static int tlsPort(int node) {
    return cluster.port(node) + TLS_ABOVE;
  }

  private static Path authority() {
    return files.resolve("ca.pem");
  }

  @Test
  void theClientsOfJavaUseTlsOnEveryNode() throws Exception {
    var clients = new TlsClients(authority(), "");
    clients.jedis(new HostAndPort("localhost", tlsPort(0)));
    clients.lettuce(new HostAndPort("127.0.0.1", tlsPort(1)));
    clients.vertx(new HostAndPort("127.0.0.1", tlsPort(2)));
  }

  @ParameterizedTest
  @EnumSource(value = ClusterWork.class, names = {"NODE_REDIS", "NODE_REDIS_4", "IOREDIS", "REDIS_PY"})
  void clientsOfOtherLanguagesUseTlsOnEveryNode(ClusterWork client) {
    Requirement.check(client.isInstalled(), client + " is not installed; .ci/run installs it");
    var nodes = IntStream.range(0, 3).mapToObj(node -> "127.0.0.1:" + tlsPort(node)).toList();
    var found = client.runWithTls(authority(), "", nodes, "tls:" + client, 20);
    assertThat(found.failed()).isEmpty();
    assertThat(found.different()).isEqualTo(20);
  }

  @Test
  @Tag("long")
  void redisCliAndTheCommandsOfTheProgramUseTls() {
    Program.assumeInstalled("redis-cli", "redis-tools");
    var port = Integer.toString(tlsPort(0));
    var flags = new String[] {"--tls", "--cacert", authority().toString()};
    assertThat(Program.run("redis-cli", "-p", port, flags[0], flags[1], flags[2], "ping").out()).isEqualTo("PONG\n");
    assertThat(Torc.run("status", "--port", port, flags[0], flags[1], flags[2]).out()).contains("n3 ");
    assertThat(Torc.run("status", "--port", port).text()).contains("no answer from 127.0.0.1:" + port);
    var stranger = certificates("tls-strangers").resolve("ca.pem").toString();
    assertThat(Torc.run("status", "--port", port, "--tls", "--cacert", stranger).exit()).isEqualTo(1);
  }

  @Test
  void aNodeWithoutACertificateOfTheClusterCannotJoin() {
    var others = certificates("tls-others");
    var secret = "--set=cluster.secret-file=" + files.resolve("secret");
    for (var flags : List.of(List.<String>of(), List.of("--set=tls.peers=required", secret,
        "--set=tls.cert-file=" + others.resolve("localhost.pem"),
        "--set=tls.key-file=" + others.resolve("localhost-key.pem"),
        "--set=tls.ca-cert-file=" + others.resolve("ca.pem")))) {
      var line = new ArrayList<>(List.of("join", "127.0.0.1:" + cluster.port(0), "--name", "stranger",
          "--data", Cluster.fresh("stranger").toString(), "--set", "client.port=" + Ports.base(1)));
      line.addAll(flags);
      var joined = Torc.run(line.toArray(String[]::new));
      assertThat(joined.exit()).as(joined.text()).isEqualTo(1);
      assertThat(joined.text()).contains("torc.tls.peers and the certificates of both nodes do not fit");
    }
    try (var socket = cluster.connect(0)) {
      assertThat(socket.call("INFO", "torc").toString()).doesNotContain("stranger");
    }
  }

  @Test
  void aHelloWithoutTlsAndAHelloWithTheCertificateOfAClientAreNotAnswered() throws IOException {
    var peer = cluster.port(0) + 10_000;
    var hello = new PeerHello("torc", new NodeId(1), Format.CURRENT).encode();
    var frame = ByteBuffer.allocate(5 + hello.length).putInt(1 + hello.length).put((byte) 0).put(hello).array();
    var client = sockets(ClientTls.of(Optional.of(authority()), Optional.of(files.resolve("shop.pem")),
        Optional.of(files.resolve("shop-key.pem")), false));
    for (var socket : List.of(new Socket("127.0.0.1", peer), client.createSocket("127.0.0.1", peer))) {
      try (socket) {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(frame);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      } catch (IOException refused) {
        assertThat(refused).hasMessageNotContaining("timed out");
      }
    }
  }

  @Test
  void aForgedDatagramChangesNothing() throws IOException {
    try (var socket = cluster.connect(0); var udp = new DatagramSocket()) {
      var before = members(socket.call("INFO", "torc").toString());
      var newcomer = Member.founding(new NodeId(7), "forged", 9, "127.0.0.1", 1, 2, "z", "d", 1)
          .withStanding(MemberState.NORMAL, 1, 5);
      var forged = GossipCodec.encode(new GossipMessage.Ack2("torc", List.of(newcomer)));
      for (int i = 0; i < 20; i++) {
        udp.send(new DatagramPacket(forged, forged.length, InetAddress.getLoopbackAddress(), cluster.port(0) + 10_000));
      }
      Eventually.that("the node reports the datagrams", Duration.ofSeconds(60),
          () -> cluster.log(0).contains("it is not sealed"));
      assertThat(members(socket.call("INFO", "torc").toString())).isEqualTo(before);
    }
  }

  private static List<String> members(String info) {
    return info.lines().filter(line -> line.startsWith("node")).map(line -> line.replaceAll(",.*", "")).toList();
  }

  /** The nodes change from Java's code for TLS to BoringSSL, too. So both kinds of nodes talk to each other. */
  @Test
  @Tag("long")
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void securityIsSwitchedOnNodeByNodeWhileClientsCount() throws IOException {
    var environment = new HashMap<>(Map.of("TORC_TLS_CERT_FILE", files.resolve("localhost.pem").toString(),
        "TORC_TLS_KEY_FILE", files.resolve("localhost-key.pem").toString(), "TORC_TLS_CA_CERT_FILE",
        authority().toString()));
    environment.put("TORC_CLUSTER_SECRET_FILE", Files.copy(files.resolve("secret"),
        Cluster.fresh("secret").resolve("secret")).toString());
    try (var plain = Cluster.start("secured", 3, "request.timeout=10s");
        var clients = new CountingClients(plain)) {
      environment.put("TORC_TLS_PEERS", "optional");
      environment.put("TORC_JAVA_OPTS", Torc.environment().get("TORC_JAVA_OPTS") + WITHOUT_BORINGSSL);
      plain.restartOneByOne(environment, clients::awaitProgress);
      assertThat(plain.log(0)).contains("BoringSSL cannot be loaded");
      environment.put("TORC_TLS_PEERS", "required");
      environment.remove("TORC_JAVA_OPTS");
      plain.restartOneByOne(environment, clients::awaitProgress);
      try (var socket = plain.connect(0)) {
        assertThat(socket.call("INFO", "server").toString()).contains("torc_tls_engine:boringssl");
      }
      clients.check();
    }
  }

  private static SSLSocketFactory sockets(ClientSSLOptions tls) {
    try {
      var context = SSLContext.getInstance("TLS");
      var key = tls.getKeyCertOptions();
      context.init(key == null ? null : key.getKeyManagerFactory(null).getKeyManagers(),
          tls.getTrustOptions().getTrustManagerFactory(null).getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (Exception failed) {
      throw new AssertionError(failed);
    }
  }
}
