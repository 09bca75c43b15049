package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.RespClient;
import dev.torc.verticles.admission.Nodes;
import dev.torc.verticles.config.NodeConfig;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Sentinel port of two nodes with a password. */
@Timeout(120)
class SentinelTest {
  private static final String ADDRESS = "SENTINEL GET-MASTER-ADDR-BY-NAME shop";

  @Test
  void aNameMovesBeforeItsNodeStopsAndThePortHasNoKeys(@TempDir Path directory) {
    try (var nodes = new Nodes(directory)) {
      var ports = Map.of("a", nodes.clientPort("spare-a"), "b", nodes.clientPort("spare-b"));
      ports.forEach((name, port) -> nodes.start(name, nodes.seeds("a", "b"), "cluster.expect=2", "requirepass=secret",
          "client.stop-delay=1s", "sentinel.port=" + port));
      ports.forEach((name, port) -> nodes.await(name + " is a Sentinel",
          () -> reply(port, "SENTINEL CKQUORUM shop").startsWith("+OK 2")));
      nodes.await("both agree", () -> reply(ports.get("a"), ADDRESS).equals(reply(ports.get("b"), ADDRESS)));
      var master = reply(ports.get("a"), ADDRESS).contains("" + nodes.clientPort("a")) ? "a" : "b";
      var other = master.equals("a") ? "b" : "a";

      try (var client = RespClient.to(ports.get(master))) {
        assertThat(client.ask(ADDRESS)).startsWith("-NOAUTH");
        client.ask("AUTH secret");
        assertThat(client.ask("ROLE")).isEqualTo("['sentinel', ['mymaster', 'torc', 'shop']]");
        assertThat(client.ask("SENTINEL SENTINELS shop")).contains("'port', '" + ports.get(other));
        assertThat(client.askAll("GET k", "MULTI", "PUBLISH +switch-master x"))
            .allMatch(it -> it.startsWith("-ERR unknown command"));
        assertThat(nodes.ask(master, "secret", ADDRESS)).contains("torc.sentinel.port");
        client.ask("SUBSCRIBE +switch-master");
        assertThat(nodes.ask(master, "secret", "PUBLISH +switch-master forged")).isEqualTo(":0");
        nodes.stop(master);
        assertThat(client.read())
            .contains("'shop 127.0.0.1 " + nodes.clientPort(master) + " 127.0.0.1 " + nodes.clientPort(other));
      }
      assertThat(reply(ports.get(other), "INFO")).contains("redis_mode:sentinel",
          "name=shop,status=ok,address=127.0.0.1:" + nodes.clientPort(other));
      assertThat(reply(ports.get(other), "SENTINEL FAILOVER shop")).startsWith("-NOGOODSLAVE");
    }
  }

  @Test
  void thePortIsAutomaticUnlessTheNodeHasAnotherUseForIt() {
    assertThat(NodeConfig.of(Map.of("torc.client.port", "6379")).sentinel().plain().number()).isEqualTo(26_379);
    assertThat(NodeConfig.of(Map.of("torc.peer.port", "27001")).sentinel().plain().number()).isZero();
    assertThatThrownBy(() -> NodeConfig.of(Map.of("torc.sentinel.port", "7001")))
        .hasMessageContaining("torc.sentinel.port = 7001");
  }

  private static String reply(int port, String command) {
    try (var client = RespClient.to(port)) {
      return client.askAll("AUTH secret", command).getLast();
    } catch (UncheckedIOException isolated) {
      return isolated.toString();
    }
  }
}
