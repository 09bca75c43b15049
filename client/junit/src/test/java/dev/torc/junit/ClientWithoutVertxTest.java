package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.client.Codec;
import dev.torc.client.Torc;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcException;
import dev.torc.client.TorcFuture;
import dev.torc.client.TorcSubscription;
import dev.torc.client.TorcValues;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Blocking calls, their cancellation, and the end of a client. */
@Timeout(120)
class ClientWithoutVertxTest {
  @RegisterExtension
  static final TorcCluster CLUSTER = TorcCluster.of(1).withClientOptions(Waiting.PATIENT);

  private final Torc torc = Torc.connect(CLUSTER.address(), Waiting.PATIENT.withName("own"));

  @AfterEach
  void close() {
    torc.close();
  }

  @Test
  void itsMethodsNameNoTypeOfVertx() {
    assertThat(Stream
        .of(Torc.class, Torc.Lock.class, Torc.Session.class, TorcValues.class, TorcFuture.class, TorcSubscription.class,
            Codec.class)
        .flatMap(type -> Stream.of(type.getMethods())).map(method -> method.toGenericString()))
        .noneMatch(it -> it.contains("vertx"));
  }

  @Test
  void aCallBlocksOrContinuesInAStageThatMayBlock() {
    var texts = torc.keys(Codec.text()).in(torc.session());
    assertThat(texts.set("a:1", "x").thenApply(done -> texts.value("a:1").await()).join()).contains("x");
    assertThat(texts.getAll(List.of("a:1")).await().get("a:1").await().value()).contains("x");
    assertThat(texts.scan("a:*")).containsExactly("a:1");
    assertThatThrownBy(torc.send("INCR", "a:1")::await).isInstanceOf(TorcException.Rejected.class);
    assertThatThrownBy(texts.updateAtomically("a:1", old -> torc.send("PING").await().asText())::await)
        .hasMessageContaining("must not wait");
  }

  @Test
  void theTextOfAScriptIsSentOnce() {
    long before = Waiting.calls(CLUSTER, 1, "eval");
    assertThat(Stream.of(5, 2)
        .map(by -> torc.eval("return redis.call('INCRBY', KEYS[1], ARGV[1])", List.of("sum"), by).await().asLong()))
        .containsExactly(5L, 7L);
    assertThat(Waiting.calls(CLUSTER, 1, "eval")).isEqualTo(before + 1);
  }

  @Test
  void aJobIsWithTheCallerOrInItsQueueWheneverThePopIsCancelled() {
    int cancelled = 0;
    for (int job = 0; job < 100; job++) {
      var pop = torc.send("BLPOP", "jobs", 0);
      torc.send("LLEN", "jobs").await();
      var push = torc.send("RPUSH", "jobs", job);
      LockSupport.parkNanos(job % 10 * 500_000);
      cancelled += pop.cancel(true) ? 1 : 0;
      push.await();
      assertThat((pop.isCancelled() ? torc.send("LPOP", "jobs").await() : pop.await().asList().getLast()).asLong())
          .isEqualTo(job);
    }
    assertThat(cancelled).isPositive();
  }

  @Test
  void anInterruptCancelsAPop() {
    var pop = torc.send("BLPOP", "idle", 0);
    Waiting.until(() -> torc.send("INFO", "clients").await().asText().contains("blocked_clients:1"));
    Thread.currentThread().interrupt();
    assertThatThrownBy(pop::await).isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
    torc.send("RPUSH", "idle", 1).await();
    assertThat(torc.send("LLEN", "idle").await().asLong()).isOne();
  }

  @Test
  void closingReleasesLocksAndConnections() {
    var lock = torc.tryLock("held", Duration.ofHours(1), Duration.ZERO).await().orElseThrow();
    var late = torc.tryLock("late", Duration.ofHours(1), Duration.ZERO);
    torc.close();
    assertThat(lock.isHeld() || late.await().orElseThrow().isHeld()).isFalse();
    assertThat(CLUSTER.client().send("EXISTS", "held", "late").await().asLong()).isZero();

    var client = TorcClient.create(CLUSTER.vertx(), CLUSTER.address(), Waiting.PATIENT.withName("own"));
    var connection = client.connect().await();
    client.subscribe(List.of("news"), (channel, message) -> {}).await();
    client.close().await();
    assertThat(connection.closed().isComplete()).isTrue();
    var observer = CLUSTER.client().connect().await();
    Waiting.until(() -> !observer.send("CLIENT", "LIST").await().asText().contains("name=own"));
  }

  @Test
  void eachAddressOfANameIsTried() {
    var names = CLUSTER.vertx().createDatagramSocket();
    names.handler(query -> names.send(answer(query.data()), query.sender().port(), "127.0.0.1")).listen(0, "127.0.0.1")
        .await();
    var resolver = new AddressResolverOptions().addServer("127.0.0.1:" + names.localAddress().port());
    var vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(resolver));
    try {
      assertThat(TorcClient.create(vertx, "nodes.test:" + CLUSTER.node(1).port()).send("PING").await().asText())
          .isEqualTo("PONG");
    } finally {
      vertx.close().await();
    }
  }

  /** A reply of DNS with two A records. No node listens at the first one, 127.0.0.2. */
  private static Buffer answer(Buffer query) {
    return query.copy().setShort(2, (short) 0x8180).setShort(6, (short) 2)
        .appendBytes(HexFormat.of().parseHex("c00c000100010000003c00047f000002" + "c00c000100010000003c00047f000001"));
  }
}
