package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.client.Codec;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcException;
import dev.torc.client.TorcKeys;
import dev.torc.client.TorcReply;
import io.vertx.core.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Where requests go, in a cluster in which each key has one replica. */
@Timeout(300)
@Tag("long")
class ClientRoutingTest {
  @RegisterExtension
  final TorcCluster cluster = TorcCluster.of(2).withClientOptions(Waiting.PATIENT)
      .withSetting("cluster.replicas", "1");

  @Test
  void requestsFollowTheReplicasWhileANodeJoinsAndTheOnlySeedLeaves() {
    var torc = TorcClient.create(cluster.vertx(), cluster.node(1).address(), Waiting.PATIENT);
    var keys = torc.keys(Codec.text());
    var names = IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();
    names.forEach(name -> keys.set(name, name).await());

    cluster.addNode();
    var admin = TorcClient.create(cluster.vertx(), cluster.node(2).address(), Waiting.PATIENT.withSeedsOnly());
    Waiting.until(() -> admin.send("KV.TOPOLOGY").await().asText().contains("all slots are where they belong"));
    leave(admin).await();
    Waiting.until(() -> !cluster.node(1).isRunning());

    for (var name : names) {
      Waiting.until(() -> reachesOnly(keys, name, replicaOf(torc, name)));
    }
  }

  @Test
  void aClientWithAPasswordUsesTheNodesThatProveTheirAddresses() {
    cluster.client().send("ACL", "SETUSER", "shop", "on", ">secret", "~*", "+get", "+kv.ring", "+ping").await();
    var torc = TorcClient.create(cluster.vertx(), cluster.node(1).address(),
        Waiting.PATIENT.withUser("shop", "secret"));
    var number = new AtomicInteger();
    Waiting.until(() -> torc.keys(Codec.text()).value("key" + number.incrementAndGet()).await().isEmpty()
        && Waiting.calls(cluster, 2, "get") > 0);
    assertThat(Waiting.calls(cluster, 2, "kv.proof")).isPositive();
    assertThat(torc.connect().await().send("GET", "absent").await().isNil()).isTrue();
  }

  /** A slow council may decide after the reply. The same command may then be sent again. */
  private static Future<TorcReply> leave(TorcClient admin) {
    return admin.send("KV.TOPOLOGY", "LEAVE", "n1", "FORCE")
        .recover(failure -> failure instanceof TorcException.Uncertain ? leave(admin) : Future.failedFuture(failure));
  }

  /** Node 2 or 3. */
  private static int replicaOf(TorcClient torc, String name) {
    var replica = torc.send("KV.EXPLAIN", name).await().asMap().get("replicas").asList().getFirst();
    return replica.asMap().get("node").asText().equals("n2") ? 2 : 3;
  }

  private boolean reachesOnly(TorcKeys<String> keys, String name, int replica) {
    long atReplica = Waiting.calls(cluster, replica, "get");
    long atOther = Waiting.calls(cluster, 5 - replica, "get");
    assertThat(keys.value(name).await()).contains(name);
    return Waiting.calls(cluster, replica, "get") > atReplica && Waiting.calls(cluster, 5 - replica, "get") == atOther;
  }
}
