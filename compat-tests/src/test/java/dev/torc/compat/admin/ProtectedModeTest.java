package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.Network;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import dev.torc.verticles.security.Handshake.Demand;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each node is on a host of a {@link Network}, and this process is another machine. */
@Tag("system")
@Timeout(600)
class ProtectedModeTest {
  private static final int HOSTS = 3;
  private static final int PORT = 7001;
  private static final int TLS_PORT = 6380;
  private static final int PEER_PORT = PORT + 10_000;
  private static final int KEYS = 30;
  private static final String PASSWORD = "the-password";
  private static final Duration LIMIT = Duration.ofSeconds(120);

  private final Network network = Network.of(HOSTS);
  private final SingleNodes nodes = new SingleNodes("protected", 1);
  private final Path files = Cluster.fresh("protected-files");

  @AfterEach
  void close() {
    try (network) {
      nodes.close();
    }
  }

  /** The second node is bound to its one address, and the others to all addresses. */
  @Test
  void aClusterWithoutAPasswordIsUpgradedNodeByNodeKeepsItsDataAndTellsTheStep() throws IOException {
    var former = FormerRelease.of(FormerRelease.FORMAT_6);
    assertThat(Torc.run("certificates", "--out", files.resolve("tls").toString(), network.address(0)).exit()).isZero();
    for (int host = 0; host < HOSTS; host++) {
      configureMember(host);
      start(network.launcher(host, former), host);
    }
    IntStream.range(0, HOSTS).forEach(this::awaitAllReplicas);
    write(0, "before");
    var checked = Torc.run("check-config", configuration(0).toString());
    assertThat(checked.exit()).isZero();
    assertThat(checked.text()).contains("CONFIG SET requirepass", "torc.protected-mode = no");

    upgrade(0);
    assertRefusesAtEachPort();
    assertThat(askLocally(0, "--tls", "--insecure", "-h", network.address(0), "-p", "" + TLS_PORT, "PING"))
        .contains("DENIED");
    assertThat(nodes.log(name(0))).contains("clients of other machines are refused until a password is set");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(nodes.home(name(0)))))
        .isEqualTo("rwx------");
    write(1, "after one");
    upgrade(1);
    write(2, "after two");

    assertThat(askLocally(1, "CONFIG", "SET", "requirepass", PASSWORD)).isEqualTo("OK");
    nodes.stop(name(2));
    start(network.launcher(2), 2);
    IntStream.range(0, HOSTS).forEach(this::assertServesAllKeysWithThePassword);
  }

  @Test
  void theModeHoldsAtEachPortWhenItIsSetAtRunTime() throws IOException {
    Files.writeString(configuration(0), "torc { name = n1, bind = 0.0.0.0, protected-mode = no }");
    start(network.launcher(0), 0);
    awaitAllReplicas(0);
    Eventually.that("HTTP serves", LIMIT, () -> http("/metrics", "").contains(" 200 "));
    assertThat(isKeyDemanded()).isFalse();
    try (var earlier = RespSocket.connect(network.address(0), PORT)) {
      assertThat(earlier.call("PING")).isEqualTo("PONG");

      assertThat(askLocally(0, "CONFIG", "SET", "protected-mode", "yes")).isEqualTo("OK");

      assertRefusesAtEachPort();
      assertThat(earlier.isClosedByServer()).isTrue();
    }
    assertThat(askLocally(0, "INFO")).contains("clients of other machines are refused until a password is set");
    assertThat(askLocally(0, "CONFIG", "SET", "requirepass", PASSWORD)).isEqualTo("OK");
    Eventually.that("the password opens HTTP", LIMIT, () -> http("/metrics", "default:" + PASSWORD).contains(" 200 "));
  }

  private void assertRefusesAtEachPort() throws IOException {
    assertThat(isKeyDemanded()).isTrue();
    for (int port : List.of(PORT, PORT + 2_000, PORT + 20_000)) {
      try (var remote = RespSocket.connect(network.address(0), port)) {
        assertThat(remote.readError()).startsWith("DENIED").contains("CONFIG SET requirepass", "TORC_REQUIREPASS");
        assertThat(remote.isClosedByServer()).isTrue();
      }
    }
    for (var path : List.of("/health", "/live")) {
      Eventually.that(path + " is open", LIMIT, () -> http(path, "").contains(" 200 "));
    }
    for (var path : List.of("/metrics", "/", "/console/key?name=before:0")) {
      for (var login : List.of("", "default:any")) {
        assertThat(http(path, login)).as(path + " " + login).contains(" 403 ", "CONFIG SET requirepass");
      }
    }
    try (var udp = new DatagramSocket()) {
      var gossip = GossipCodec.encode(new GossipMessage.Syn("torc", 0, 1, 0, 0, 0, List.of(), List.of()));
      Eventually.that("the node drops gossip", LIMIT, () -> {
        udp.send(new DatagramPacket(gossip, gossip.length, InetAddress.getByName(network.address(0)), PEER_PORT));
        return nodes.log(name(0)).contains("ignored a datagram from " + network.ownAddress());
      });
    }
  }

  /** Whether the first node answers a request for its members with a demand for the key. */
  private boolean isKeyDemanded() throws IOException {
    try (var socket = new Socket(network.address(0), PEER_PORT)) {
      socket.getOutputStream().write(framed(new StateRequest("torc", Format.CURRENT).encode()));
      int length = framed(Demand.OF_MEMBER.encode()).length;
      var answer = socket.getInputStream().readNBytes(length);
      return Arrays.stream(Demand.values()).map(it -> Arrays.copyOf(framed(it.encode()), length))
          .anyMatch(demand -> Arrays.equals(demand, answer));
    }
  }

  private static byte[] framed(byte[] message) {
    var frames = new FrameQueue(1 << 16, 1 << 20);
    frames.offer(message);
    return frames.next();
  }

  /** @param login empty for none */
  private String http(String path, String login) throws IOException {
    var header = login.isEmpty()
        ? ""
        : "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)) + "\r\n";
    try (var socket = new Socket(network.address(0), PORT + 1_000)) {
      socket.getOutputStream().write("GET %s HTTP/1.0\r\nHost: %s\r\n%s\r\n".formatted(path, network.address(0), header)
          .getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void write(int host, String prefix) {
    try (var remote = RespSocket.connect(network.address(host), PORT)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(remote.call("SET", prefix + ":" + i, "value " + i)).isEqualTo("OK");
      }
    }
  }

  private void assertServesAllKeysWithThePassword(int host) {
    Eventually.that(name(host) + " has the password", LIMIT, () -> {
      try (var remote = RespSocket.connect(network.address(host), PORT)) {
        return "OK".equals(remote.call("AUTH", PASSWORD))
            && remote.call("KV.GET", "probe", "LEVEL", "ALL") instanceof List;
      }
    });
    try (var remote = RespSocket.connect(network.address(host), PORT)) {
      remote.call("AUTH", PASSWORD);
      for (var prefix : List.of("before", "after one", "after two")) {
        IntStream.range(0, KEYS).forEach(i -> assertThat(remote.call("GET", prefix + ":" + i)).isEqualTo("value " + i));
      }
    }
  }

  private void upgrade(int host) {
    nodes.stop(name(host));
    start(network.launcher(host), host);
    IntStream.range(0, HOSTS).forEach(this::awaitAllReplicas);
  }

  private void awaitAllReplicas(int host) {
    Eventually.that(name(host) + " reaches all replicas", LIMIT,
        () -> runLocally(host, "KV.GET", "probe", "LEVEL", "ALL").exit() == 0);
  }

  private String askLocally(int host, String... words) {
    return runLocally(host, words).text().strip();
  }

  private Program runLocally(int host, String... words) {
    Program.assumeInstalled("redis-cli", "redis-tools");
    var line = new ArrayList<>(network.on(host));
    line.addAll(List.of("redis-cli", "-e", "-h", host == 1 ? network.address(host) : "127.0.0.1", "-p", "" + PORT));
    line.addAll(List.of(words));
    return Program.run(line.toArray(String[]::new));
  }

  private void configureMember(int host) throws IOException {
    var seeds = IntStream.range(0, HOSTS).mapToObj(seed -> '"' + network.address(seed) + ":" + PORT + '"').toList();
    var own = files.resolve("tls").resolve(network.address(0));
    var tls = "tls { port = %d, cert-file = \"%s.pem\", key-file = \"%s-key.pem\" }".formatted(TLS_PORT, own, own);
    Files.writeString(configuration(host), """
        torc {
          name = %s, bind = "%s", announce.host = "%s"
          cluster { expect = %d, seeds = %s }
          %s
        }
        """.formatted(name(host), host == 1 ? network.address(host) : "0.0.0.0", network.address(host), HOSTS, seeds,
        host == 0 ? tls : ""));
  }

  private void start(SingleNodes.Launcher release, int host) {
    nodes.start(release, name(host), "server", "--config", configuration(host).toString());
  }

  private Path configuration(int host) {
    return files.resolve(name(host) + ".conf");
  }

  private static String name(int host) {
    return "n" + (host + 1);
  }
}
