package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.client.CausalContext;
import dev.torc.client.Codec;
import dev.torc.client.Consistency;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcCommand;
import dev.torc.client.TorcException;
import dev.torc.client.TorcKeys;
import dev.torc.client.TorcLock;
import dev.torc.client.TorcReply;
import io.vertx.core.AsyncResult;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What each part of the client's interface does. */
@Timeout(120)
class ClientOnOneNodeTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @RegisterExtension
  static final TorcCluster CLUSTER = TorcCluster.of(1).withClientOptions(Waiting.PATIENT);

  private final TorcClient torc = CLUSTER.client();
  private final TorcKeys<String> texts = torc.keys(Codec.text());

  record Cart(Set<String> items) {
    Cart union(Cart other) {
      return new Cart(Stream.concat(items.stream(), other.items.stream()).collect(Collectors.toSet()));
    }
  }

  private static Cart cart(String... items) {
    return new Cart(Set.of(items));
  }

  @Test
  void anUpdateMergesTheSiblingsAndKeepsTheExpiry() {
    var carts = torc.keys(Codec.json(Cart.class)).resolvingWith(Cart::union);
    for (var item : List.of("milk", "milk", "bread")) {
      carts.expiringAfter(HOUR).put("cart", cart(item), CausalContext.NONE).await();
    }
    assertThat(carts.get("cart").await().siblings()).containsExactly(cart("bread"), cart("milk"));
    assertThat(carts.value("cart").await()).contains(cart("bread", "milk"));

    carts.update("cart", it -> it.union(cart("eggs"))).await();

    var found = carts.get("cart").await();
    assertThat(found.siblings()).containsExactly(cart("bread", "milk", "eggs"));
    assertThat(found.timeToLive()).isPresent();
    assertThatThrownBy(() -> texts.update("cart", it -> it)).hasMessageContaining("resolvingWith");
  }

  @Test
  void aDeletionWithAContextLeavesConcurrentValues() {
    var seen = texts.put("partly", "seen", CausalContext.NONE).await();
    texts.put("partly", "unseen", CausalContext.NONE).await();
    texts.delete("partly", seen).await();
    assertThat(texts.get("partly").await().siblings()).containsExactly("unseen");

    texts.delete("partly").await();
    assertThat(texts.get("partly").await().value()).isEmpty();
  }

  @Test
  void concurrentAtomicUpdatesAllCount() {
    var numbers = torc.keys(Codec.json(Integer.class)).startingWith(0);
    var updates = IntStream.range(0, 20).mapToObj(i -> numbers.updateAtomically("sum", it -> it + 1)).toList();

    assertThat(Future.all(updates).await().<Integer>list()).doesNotHaveDuplicates().contains(1, 20);
    assertThat(numbers.compareAndSwap("sum", CausalContext.NONE, 0).await()).isFalse();
  }

  @Test
  void aSwapKeepsTheExpiryUnlessItNamesOne() {
    texts.expiringAfter(HOUR).set("swapped", "1").await();
    long end = torc.send("PEXPIRETIME", "swapped").await().asLong();

    assertThat(texts.compareAndSwap("swapped", texts.get("swapped").await().context(), "2").await()).isTrue();
    assertThat(torc.send("PEXPIRETIME", "swapped").await().asLong()).isEqualTo(end);
    texts.expiringAfter(HOUR.plus(HOUR)).compareAndSwap("swapped", texts.get("swapped").await().context(), "3").await();
    assertThat(texts.get("swapped").await().timeToLive().orElseThrow()).isGreaterThan(HOUR);
  }

  @Test
  void eachLevelReachesTheNode() {
    for (var level : List.of(Consistency.ONE, Consistency.ALL, Consistency.STRONG, Consistency.replicas(1))) {
      texts.at(level).set("level", level.toString()).await();
      assertThat(texts.at(level).value("level").await()).contains(level.toString());
      texts.at(level).delete("level").await();
    }
    assertThat(texts.at(Consistency.ONE).maxStale(Duration.ZERO).value("level").await()).isEmpty();
    assertThatThrownBy(texts.at(Consistency.replicas(9)).get("level")::await)
        .isInstanceOf(TorcException.Rejected.class);
  }

  @Test
  void aBatchHasAResultForEachKeyAndAScanFindsThemAtThePaceOfItsReader() {
    var values = IntStream.range(0, 1_200).boxed().collect(Collectors.toMap(i -> "many:" + i, i -> "v" + i));
    assertThat(texts.setAll(values).await().values()).hasSize(1_200).allMatch(AsyncResult::succeeded);
    torc.send("RPUSH", "a-list", 1).await();

    var found = texts.getAll(List.of("many:7", "a-list", "absent")).await();
    assertThat(found.get("many:7").result().value()).contains("v7");
    assertThat(found.get("a-list").cause()).hasMessageStartingWith("WRONGTYPE");
    assertThat(found.get("absent").result().value()).isEmpty();

    var keys = new CopyOnWriteArrayList<String>();
    var ended = Promise.<Void>promise();
    var scan = texts.scan("many:*").pause().endHandler(ended::complete).exceptionHandler(ended::fail)
        .handler(keys::add);
    scan.fetch(3);
    Waiting.until(() -> keys.size() >= 3);
    torc.send("PING").await();
    assertThat(keys).hasSize(3);
    scan.resume();
    ended.future().await();
    assertThat(Set.copyOf(keys)).isEqualTo(values.keySet());
  }

  @Test
  void largeAndBinaryValuesArriveWhole() {
    var value = new byte[3 << 20];
    new Random(1).nextBytes(value);
    torc.keys(Codec.bytes()).set("large", value).await();
    assertThat(torc.send("GET", "large").await().asBytes()).isEqualTo(value);
  }

  @Test
  void anyCommandOnKeysAndATransactionCanBeSent() {
    assertThat(torc.send("HSET", "hash", "a", 1, "b", 2.5).await().asLong()).isEqualTo(2);
    assertThat(torc.send("hgetall", "hash").await().asMap().get("b").asDouble()).isEqualTo(2.5);
    assertThat(torc.send("EVAL", "return redis.call('HINCRBY', KEYS[1], 'a', 1)", 1, "hash").await().asLong())
        .isEqualTo(2);
    assertThat(torc.transaction(List.of(TorcCommand.of("INCR", "t"), TorcCommand.of("INCR", "hash"))).await())
        .map(TorcReply::kind).containsExactly(TorcReply.Kind.INTEGER, TorcReply.Kind.ERROR);

    assertThatThrownBy(torc.transaction(List.of(TorcCommand.of("INCR", "t"), TorcCommand.of("NOPE")))::await)
        .isInstanceOf(TorcException.Rejected.class).hasMessageContaining("NOPE");
    assertThat(torc.send("GET", "t").await().asLong()).isEqualTo(1);
    assertThatThrownBy(() -> torc.send("SELECT", 1)).hasMessageContaining("connect()");
  }

  @Test
  void aCommandThatBlocksDelaysNoOther() {
    assertThat(torc.send("BLPOP", "jobs", 0.01).await().isNil()).isTrue();
    var job = torc.send("BLPOP", "jobs", 0);
    Waiting.until(() -> torc.send("INFO", "clients").await().asText().contains("blocked_clients:1"));
    torc.send("RPUSH", "jobs", "first").await();
    assertThat(job.await()).hasToString("[jobs, first]");
  }

  @Test
  void aConnectionOfItsOwnGetsMessages() throws InterruptedException {
    var pushes = new LinkedBlockingQueue<TorcReply>();
    var connection = torc.connect().await().onPush(pushes::add);
    connection.send("SUBSCRIBE", "a", "b").await();
    torc.send("PUBLISH", "b", "hello").await();

    assertThat(List.of(pushes.take(), pushes.take(), pushes.take()))
        .hasToString("[[subscribe, a, 1], [subscribe, b, 2], [message, b, hello]]");
    assertThat(connection.send("ECHO", "x").await()).hasToString("x");
    assertThatThrownBy(connection.send("SUBSCRIBE")::await).isInstanceOf(TorcException.Rejected.class);
    assertThat(connection.send("ECHO", "y").await()).hasToString("y");
    connection.close().await();
  }

  @Test
  void aLockHasOneHolderAndGrowingTokens() {
    var first = torc.tryLock("lock", HOUR, Duration.ZERO).await().orElseThrow();
    assertThat(torc.tryLock("lock", HOUR, Duration.ZERO).await()).isEmpty();
    var waiting = torc.tryLock("lock", HOUR, HOUR);

    assertThat(first.release().await()).isTrue();

    assertThat(waiting.await().orElseThrow().fencingToken()).isGreaterThan(first.fencingToken());
    assertThat(first.isHeld()).isFalse();
    assertThat(first.release().await()).as("the lock of the next holder stays").isFalse();
  }

  @Test
  void aLockIsRenewedUntilAnotherValueReplacesIt() {
    // A lease must be longer than the pauses of this machine.
    var lock = LongStream.iterate(500, millis -> 2 * millis).limit(8).mapToObj(this::renewedLock)
        .flatMap(Optional::stream).findFirst().orElseThrow();

    texts.set("renewed", "another holder").await();

    lock.lost().await();
    assertThat(lock.isHeld()).isFalse();
    assertThat(texts.value("renewed").await()).contains("another holder");
  }

  /** Empty if the lease has ended before its first renewal. */
  private Optional<TorcLock> renewedLock(long leaseMillis) {
    var lock = torc.tryLock("renewed", Duration.ofMillis(leaseMillis), HOUR).await().orElseThrow();
    LongSupplier end = () -> torc.send("PEXPIRETIME", "renewed").await().asLong();
    long firstEnd = end.getAsLong();
    Waiting.until(() -> end.getAsLong() != firstEnd || !lock.isHeld());
    return Optional.of(lock).filter(it -> end.getAsLong() > firstEnd);
  }

  @Test
  void aVirtualThreadAwaitsAFuture() {
    CLUSTER.vertx().deployVerticle(context -> {
      var own = TorcClient.create(context.owner(), CLUSTER.address() + "/3", Waiting.PATIENT).keys(Codec.text());
      own.set("virtual", "v").await();
      assertThat(own.value("virtual").await()).contains("v");
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)).await();

    assertThat(texts.value("virtual").toCompletionStage().toCompletableFuture().join()).as("in database 0").isEmpty();
  }

  @Test
  void aUserHasOnlyItsRightsAndAWrongPasswordIsRejected() {
    torc.send("ACL", "SETUSER", "shop", "on", ">pass", "~shop:*", "+incr", "+command|info").await();
    var shop = TorcClient.create(CLUSTER.vertx(), CLUSTER.address(), Waiting.PATIENT.withUser("shop", "pass"));
    var stranger = TorcClient.create(CLUSTER.vertx(), CLUSTER.address().replace("//", "//shop:no@"), Waiting.PATIENT);

    assertThat(shop.send("INCR", "shop:n").await().asLong()).isEqualTo(1);
    assertThatThrownBy(shop.send("INCR", "other")::await).hasMessageStartingWith("NOPERM");
    assertThatThrownBy(stranger.send("PING")::await).isInstanceOf(TorcException.Rejected.class)
        .hasMessageStartingWith("WRONGPASS");
    Future.all(shop.close(), stranger.close()).await();
  }
}
