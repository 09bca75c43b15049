package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** At the client port, a connection names the connections of all nodes. At the cluster port, those of its node. */
@OnSharedCluster
class OneAddressTest {
  private final RespSocket asking = SharedCluster.get().connect(0);
  private final RespSocket other = SharedCluster.get().connect(1);
  private final RespSocket atClusterPort = RespSocket.connect(SharedCluster.get().clusterPort(0));
  private final String id = other.call("CLIENT", "ID").toString();

  @AfterEach
  void close() {
    List.of(asking, other, atClusterPort).forEach(RespSocket::close);
  }

  @Test
  void aConnectionOfAnotherNodeIsListedUnblockedAndEnded() {
    assertThat(atClusterPort.call("CLIENT", "LIST").toString()).doesNotContain("id=" + id + " ");
    assertThat(atClusterPort.call("CLIENT", "KILL", "ID", id)).isEqualTo(0L);
    assertThat(asking.call("CLIENT", "LIST").toString()).contains("id=" + id + " addr=" + other.localAddress());
    assertThat(asking.call("CLIENT", "UNBLOCK", id)).isEqualTo(0L);

    other.send(RespSocket.command("BLPOP", "one-address:empty", "0"));
    Eventually.that("it is unblocked", Duration.ofSeconds(60),
        () -> asking.call("CLIENT", "UNBLOCK", id, "ERROR").equals(1L));
    assertThat(other.readError()).contains("UNBLOCKED");

    assertThat(asking.call("CLIENT", "KILL", other.localAddress())).isEqualTo("OK");
    assertThat(other.isClosedByServer()).isTrue();
  }

  @Test
  void aPauseHoldsTheWritesOfAllNodes() {
    assertThat(asking.call("CLIENT", "PAUSE", "60000", "WRITE")).isEqualTo("OK");
    try (var third = SharedCluster.get().connect(2)) {
      other.send(RespSocket.command("SET", "one-address:paused", "v"));
      Eventually.that("the node has the write", Duration.ofSeconds(60),
          () -> third.call("CLIENT", "LIST", "ID", id).toString().contains("cmd=set"));
      assertThat(third.call("GET", "one-address:paused")).isNull();
    } finally {
      assertThat(asking.call("CLIENT", "UNPAUSE")).isEqualTo("OK");
    }
    assertThat(other.read()).isEqualTo("OK");
  }

  @Test
  void invalidationsAreRedirectedToAnotherNode() {
    other.call("SUBSCRIBE", "__redis__:invalidate");
    assertThat(atClusterPort.call("CLIENT", "TRACKING", "ON", "REDIRECT", id))
        .isInstanceOf(RespSocket.ErrorReply.class);
    assertThat(asking.call("CLIENT", "TRACKING", "ON", "REDIRECT", id)).isEqualTo("OK");
    asking.call("GET", "one-address:cached");
    asking.call("SET", "one-address:cached", "new");

    // A node that may have missed a write invalidates everything, with nil.
    assertThat(Stream.generate(other::read).filter(message -> ((List<?>) message).getLast() != null).findFirst())
        .contains(List.of("message", "__redis__:invalidate", List.of("one-address:cached")));
  }

  @Test
  void aMonitorGetsTheCommandsAndScriptsOfAnotherNode() {
    assertThat(other.call("MONITOR")).isEqualTo("OK");
    asking.call("EVAL", "return redis.call('GET', KEYS[1])", "1", "one-address:shown");

    assertThat(
        Stream.generate(() -> other.read().toString()).filter(line -> line.contains("one-address:shown")).limit(2))
        .satisfiesExactly(eval -> assertThat(eval).contains(asking.localAddress() + "] \"EVAL\""),
            get -> assertThat(get).contains("[0 lua] \"GET\""));
  }
}
