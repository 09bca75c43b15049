package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.client.Codec;
import dev.torc.client.Consistency;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcCommand;
import dev.torc.client.TorcConnection;
import dev.torc.client.TorcException;
import dev.torc.client.TorcKeys;
import dev.torc.client.TorcOptions;
import dev.torc.client.TorcReply;
import dev.torc.client.TorcSubscriber;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The client while nodes die, return, join and are cut off. */
@Timeout(300)
@Tag("system")
class ClientOnThreeNodesTest {
  private static final int CALLERS = 32;
  private static final int BETWEEN_FAULTS = 300;

  @RegisterExtension
  static final TorcCluster CLUSTER = TorcCluster.of(3).withClientOptions(Waiting.PATIENT);

  private final List<TorcClient> clients = new ArrayList<>();

  @AfterEach
  void closeClients() {
    clients.forEach(client -> client.close().await());
  }

  private TorcClient client(int node, TorcOptions options) {
    clients.add(TorcClient.create(CLUSTER.vertx(), CLUSTER.node(node).address(), options));
    return clients.getLast();
  }

  private TorcClient pinnedTo(int node) {
    return client(node, Waiting.PATIENT.withSeedsOnly());
  }

  @Test
  void whileNodesDieInTurnNoRequestFailsAndEachCountsOnce() {
    var registry = new SimpleMeterRegistry();
    var torc = client(1, Waiting.PATIENT.withMetrics(registry));
    var sums = new ConcurrentLinkedQueue<Long>();
    var goesOn = new AtomicBoolean(true);
    var callers = IntStream.range(0, CALLERS).mapToObj(caller -> Promise.<Void>promise()).toList();
    IntStream.range(0, CALLERS).forEach(caller -> keepCounting(torc, caller, sums, goesOn, callers.get(caller)));
    var all = Future.all(callers.stream().map(Promise::future).toList());

    for (int node = 1; node <= 3; node++) {
      int enough = sums.size() + BETWEEN_FAULTS;
      Waiting.until(() -> sums.size() > enough || all.failed());
      CLUSTER.node(node).kill();
      Waiting.until(() -> sums.size() > enough + BETWEEN_FAULTS || all.failed());
      CLUSTER.node(node).start();
    }
    goesOn.set(false);
    all.await();

    assertThat(sums.stream().sorted().toList()).isEqualTo(LongStream.rangeClosed(1, sums.size()).boxed().toList());
    assertThat(torc.send("GET", "count").await().asLong()).isEqualTo(sums.size());
    assertThat(registry.get("torc.client.retries").counter().count()).isPositive();
  }

  /** Callers count by a command, a script or a transaction, between a write and a read of their own key. */
  private static void keepCounting(TorcClient torc, int caller, Queue<Long> sums, AtomicBoolean goesOn,
      Promise<Void> done) {
    var own = torc.keys(Codec.text());
    own.set("caller:" + caller, "v").compose(written -> switch (caller % 3) {
      case 0 -> torc.send("INCR", "count");
      case 1 -> torc.send("EVAL", "return redis.call('INCR', KEYS[1])", 1, "count");
      default -> torc.transaction(List.of(TorcCommand.of("INCR", "count"))).map(List::getFirst);
    }).map(sum -> sums.add(sum.asLong())).compose(added -> own.value("caller:" + caller)).onComplete(read -> {
      if (goesOn.get()) {
        keepCounting(torc, caller, sums, goesOn, done);
      } else {
        done.complete();
      }
    }, done::fail);
  }

  @Test
  void aRepetitionThroughAnotherNodeGetsTheReplyOfADeadOne() {
    var torc = client(2, Waiting.PATIENT);
    torc.send("RPUSH", "queue", "first", "second").await();
    long deadline = System.currentTimeMillis() + 55_000;
    assertThat(pop(pinnedTo(1), deadline, 1).await()).hasToString("first");

    CLUSTER.node(1).kill();

    assertThat(pop(pinnedTo(3), deadline, 2).await()).hasToString("first");
    assertThat(torc.send("LRANGE", "queue", 0, -1).await()).hasToString("[second]");
  }

  /** What the manual asks of any client. */
  private static Future<TorcReply> pop(TorcClient torc, long deadline, int attempt) {
    return torc.send("KV.ONCE", "id", deadline, attempt, "LPOP", "queue")
        .recover(failure -> failure instanceof TorcException.Uncertain && System.currentTimeMillis() < deadline
            ? pop(torc, deadline, attempt + 1)
            : Future.failedFuture(failure));
  }

  @Test
  void aRequestWaitsWhileAllNodesAreDown() {
    var torc = client(2, Waiting.PATIENT.withTimeout(Duration.ofMinutes(4)));
    torc.send("SET", "kept", "v").await();
    IntStream.rangeClosed(1, 3).forEach(node -> CLUSTER.node(node).kill());
    var value = torc.send("GET", "kept");

    CLUSTER.heal();

    assertThat(value.await()).hasToString("v");
  }

  @Test
  void concurrentUpdatesInAPartitionMergeAfterIt() {
    BinaryOperator<String> union = (a, b) -> Stream.of((a + " " + b).split(" ")).distinct().sorted()
        .collect(Collectors.joining(" "));
    var here = pinnedTo(1).keys(Codec.text()).resolvingWith(union).at(Consistency.ONE).startingWith("basket");
    var there = pinnedTo(3).keys(Codec.text()).resolvingWith(union).at(Consistency.ONE).startingWith("basket");
    var inThirdZone = client(3, Waiting.PATIENT.withZone("n3"));
    inThirdZone.send("PING").await();
    CLUSTER.node(3).cutOff();

    assertThat(here.update("cart", it -> it + " milk").await()).isEqualTo("basket milk");
    assertThat(there.update("cart", it -> it + " bread").await()).isEqualTo("basket bread");
    assertThat(inThirdZone.send("INCR", "visits").await().asLong()).as("it finds the majority").isEqualTo(1);
    CLUSTER.node(3).reconnect();

    assertThat(here.at(Consistency.ALL).value("cart").await()).contains("basket bread milk");
  }

  /** The examples that make their own client or cluster are only compiled. */
  @Test
  void theExamplesOfTheManualRunAndItsCartDropsAnItemOnAnIsolatedNode(@TempDir Path directory) throws Exception {
    var page = PageExamples.of(PageExamples.CLIENT_PAGE);
    var examples = new PageExamples("""
        public static void all(TorcClient torc) { %s }
        public static void isolated(TorcClient torc) { %s }
        static TorcKeys<Cart> carts(TorcClient torc) {
          return torc.keys(Codec.json(Cart.class)).resolvingWith(Cart::merge);
        }
        public static void fill(TorcClient torc) {
          carts(torc).at(Consistency.ALL).set("cart:9", Cart.EMPTY.with("tea")).await();
        }
        public static void add(TorcClient torc) { carts(torc).update("cart:9", cart -> cart.with("milk")).await(); }
        public static Object items(TorcClient torc) {
          return carts(torc).at(Consistency.ALL).value("cart:9").await().orElseThrow().items();
        }""".formatted(page.stream().filter(it -> !it.contains("redis://") && !it.contains("TorcCluster"))
        .collect(Collectors.joining()), page.stream().filter(it -> it.contains("offline")).findFirst().orElseThrow()),
        directory);
    var own = TorcClient.create(CLUSTER.vertx(), CLUSTER.address() + "/1", Waiting.PATIENT);
    clients.add(own);
    examples.run("all", own);

    var majority = pinnedTo(1);
    var alone = pinnedTo(3);
    examples.run("fill", majority);
    CLUSTER.node(3).cutOff();
    examples.run("add", majority);
    examples.run("isolated", alone);
    assertThatThrownBy(alone.keys(Codec.text()).within(Duration.ofSeconds(1)).get("cart:9")::await)
        .hasMessageEndingWith("use at(Consistency.ONE)");
    CLUSTER.node(3).reconnect();

    assertThat(examples.run("items", majority)).isEqualTo(List.of("bread", "milk"));
  }

  @Test
  void aDeletionHasTheLevelOfSet() {
    var torc = pinnedTo(3);
    var texts = torc.keys(Codec.text());
    var own = torc.connect().await();
    assertThat(own.send("KV.RING").await().asMap().get("ordered").asLong()).isOne();
    texts.set("login", "v").await();
    texts.delete("login").await();
    assertThat(texts.value("login").await()).isEmpty();
    CLUSTER.node(3).cutOff();
    assertNeedsAMajority(texts);

    own.send("KV.POLICY", "SET", "loose:", "WRITE", "ONE").await();
    try {
      var later = pinnedTo(3).keys(Codec.text());
      later.delete("loose:login").await();
      assertNeedsAMajority(later);
    } finally {
      own.send("KV.POLICY", "DEL", "loose:").await();
    }
  }

  private static void assertNeedsAMajority(TorcKeys<String> texts) {
    assertThatThrownBy(texts.within(Duration.ofSeconds(1)).delete("login")::await)
        .hasMessageContaining("NOREPLICAS").hasMessageNotContaining("sloppy");
  }

  @Test
  void aSessionReadsNothingOlderThanItsWriteThroughAnotherNode() {
    CLUSTER.node(3).cutOff();
    var writer = pinnedTo(1);
    var session = writer.session();
    Future.all(writer.keys(Codec.text()).in(session).set("profile", "new"),
        session.send(TorcCommand.of("INCR", "edits"))).await();

    var reader = pinnedTo(3);
    var alone = reader.keys(Codec.text()).at(Consistency.ONE);
    var resumed = alone.in(reader.resumeSession(session.token().await()).await());
    assertThat(alone.value("profile").await()).isEmpty();
    var profile = resumed.value("profile");
    var edits = resumed.value("edits");
    CLUSTER.node(3).reconnect();

    assertThat(profile.await()).contains("new");
    assertThat(edits.await()).contains("1");
    assertThatThrownBy(reader.resumeSession("nonsense")::await).hasMessageStartingWith("BADCONTEXT");
  }

  @Test
  void theNearCacheAnswersUntilAnotherNodeTakesAWrite() {
    var options = Waiting.PATIENT.withSeedsOnly().withNearCache(1 << 20, Duration.ofHours(1));
    var cached = client(1, options).keys(Codec.text()).cached();
    cached.set("price", "10").await();
    Waiting.until(() -> isCached(cached, "price"));

    pinnedTo(2).send("INCR", "price").await();
    Waiting.until(() -> cached.value("price").await().equals(Optional.of("11")));

    var merging = cached.resolvingWith((a, b) -> a);
    Waiting.until(() -> isCached(merging, "price"));
    pinnedTo(3).send("SET", "price", 12).await();
    Waiting.until(() -> merging.value("price").await().equals(Optional.of("12")));

    merging.set("price", "13").await();
    assertThat(merging.value("price").await()).as("its own write").contains("13");
  }

  private static boolean isCached(TorcKeys<String> keys, String key) {
    var value = keys.value(key);
    boolean isAtOnce = value.isComplete();
    return value.await().isPresent() && isAtOnce;
  }

  @Test
  void aReaderAndASubscriberLeaveANodeThatIsCutOffOrDead() {
    var torc = client(1, Waiting.PATIENT);
    var heard = new ConcurrentLinkedQueue<String>();
    torc.send("XADD", "events", "1-1", "n", 1).await();
    var read = torc.send("XREAD", "BLOCK", 0, "STREAMS", "events", "$");
    torc.subscribeMatching(List.of("news:*"), new TorcSubscriber() {
      @Override
      public void onMessage(String channel, TorcReply message) {
        heard.add(channel + " " + message);
      }

      @Override
      public void onGap() {
        heard.add("gap");
      }
    }).await();

    int first = nodeWith("cmd=xread", List.of(1, 2, 3));
    var others = List.of(first % 3 + 1, (first + 1) % 3 + 1);
    CLUSTER.node(first).cutOff();
    pinnedTo(others.getFirst()).send("XADD", "events", "2-1", "n", 2).await();
    assertThat(read.await().toString()).contains("2-1").doesNotContain("1-1");

    int second = nodeWith("psub=1", others);
    CLUSTER.node(first).reconnect();
    heard.clear();
    CLUSTER.node(second).kill();
    Waiting.until(() -> heard.contains("gap"));
    pinnedTo(first).send("PUBLISH", "news:1", "moved").await();
    Waiting.until(() -> heard.contains("news:1 moved"));
  }

  /** Waits until one of the nodes has such a client. */
  private int nodeWith(String word, List<Integer> nodes) {
    var connection = pinnedTo(nodes.getFirst()).connect().await();
    var turn = new AtomicInteger();
    Waiting.until(() -> {
      var address = ":" + CLUSTER.node(nodes.get(turn.incrementAndGet() % nodes.size())).port() + " fd=";
      return connection.send("CLIENT", "LIST").await().asText().lines()
          .anyMatch(line -> line.contains(word) && line.contains(address));
    });
    return nodes.get(turn.get() % nodes.size());
  }

  @Test
  void aSentinelMasterThatIsCutOffEndsConnectionsInPlaceOfErrors() {
    try (var cluster = TorcCluster.of(3).start()) {
      var sentinel = TorcConnection
          .open(cluster.vertx(), "127.0.0.1:" + cluster.node(1).sentinelPort(), Waiting.PATIENT).await();
      long port = sentinel.send("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shop").await().asList().getLast().asLong();
      var master = IntStream.rangeClosed(1, 3).mapToObj(cluster::node).filter(it -> it.port() == port).findFirst()
          .orElseThrow();
      var own = TorcConnection.open(cluster.vertx(), "127.0.0.1:" + master.sentinelPort(), Waiting.PATIENT).await();
      Waiting.until(() -> own.send("ROLE").await().toString().contains("shop"));
      var worker = TorcConnection.open(cluster.vertx(), master.address(), Waiting.PATIENT).await();
      worker.send("BLPOP", "none", 1).await();
      var failure = Promise.<Throwable>promise();
      countUntilFailure(worker, failure);
      master.cutOff();
      assertThat(failure.future().await()).hasCauseInstanceOf(IOException.class);
      own.closed().await();
    }
  }

  private static void countUntilFailure(TorcConnection connection, Promise<Throwable> failure) {
    connection.send("INCR", "n").onComplete(reply -> countUntilFailure(connection, failure), failure::complete);
  }
}
