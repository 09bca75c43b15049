package dev.torc.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.client.ScriptedNode.Received;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the client does about each kind of answer, and about none. */
@Timeout(120)
class DispatcherTest {
  private static final TorcOptions PATIENT = TorcOptions.defaults().withTimeout(Duration.ofMinutes(2));

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
  private final ScriptedNode first = new ScriptedNode(vertx, received::add);
  private final ScriptedNode second = new ScriptedNode(vertx, received::add);

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private TorcClient client(TorcOptions options) {
    return TorcClient.create(vertx, first.host() + "," + second.host(), options);
  }

  private TorcClient clientOfOne(TorcOptions options) {
    return TorcClient.create(vertx, first.host(), options);
  }

  @Test
  void aCommandWithoutAReplyIsRepeatedUnderItsIdAndDeadline() throws InterruptedException {
    var sum = client(PATIENT).send("INCR", "n");
    var lost = received.take();
    lost.socket().close();
    var uncertain = received.take();
    uncertain.answer("-UNCERTAIN no answer");
    var last = received.take();
    last.answer(":1");

    assertThat(sum.await().asLong()).isEqualTo(1);
    var id = lost.words().get(1);
    var deadline = lost.words().get(2);
    assertThat(List.of(lost, uncertain, last)).map(it -> String.join(" ", it.words())).containsExactly(
        "KV.ONCE " + id + " " + deadline + " 1 INCR n", "KV.ONCE " + id + " " + deadline + " 2 INCR n",
        "KV.ONCE " + id + " " + deadline + " 3 INCR n");
    assertThat(Long.parseLong(deadline)).as("by the node's clock").isBetween(ScriptedNode.CLOCK_MILLIS,
        ScriptedNode.CLOCK_MILLIS + 200_000);
  }

  /** The error may be that of a script, after its writes. */
  @Test
  void aRefusedCommandKeepsItsId() throws InterruptedException {
    clientOfOne(PATIENT).send(TorcCommand.of("INCR", "n").within(Duration.ofSeconds(30)));
    var refused = received.take();
    refused.answer("-BUSY for now");

    assertThat(received.take().words()).isEqualTo(refused.words());
  }

  @Test
  void anotherServerAtAnAnnouncedAddressGetsNoRequest() throws InterruptedException {
    first.ring = second.asOnlyNode("ours", "n1");
    for (var stranger : List.of("-ERR unknown command", "-NOPERM no", second.asOnlyNode("theirs", "n1"),
        second.asOnlyNode("ours", "n2"), "%1\r\n+time\r\n:1")) {
      second.ring = stranger;
      var client = clientOfOne(PATIENT);
      for (int i = 0; i < 20; i++) {
        assertThat(receiverOfAWrite(client)).as(stranger).isEqualTo(first);
      }
      client.close().await();
    }
  }

  @Test
  void anotherServerAtAnAnnouncedAddressGetsNoPassword() throws InterruptedException {
    first.ring = second.asOnlyNode("ours", "n0").replace("%8\r\n+format\r\n:6",
        "%9\r\n+ordered\r\n:0\r\n+format\r\n:7");
    for (var stranger : List.of("-ERR unknown command", "-NOAUTH no", "+OK", "*0")) {
      second.proof = stranger;
      second.usual.clear();
      var client = clientOfOne(PATIENT.withUser("shop", "secret"));
      while (second.usual.isEmpty()) {
        assertThat(receiverOfAWrite(client)).as(stranger).isEqualTo(first);
      }
      client.close().await();
      assertThat(second.usual).noneMatch(words -> words.contains("secret"));
    }
  }

  @Test
  void aNodeOfFormatSixNeedsNoProof() throws InterruptedException {
    first.ring = second.asOnlyNode("ours", "n0");
    second.ring = second.asOnlyNode("ours", "n1");
    writeUntilItReaches(second, clientOfOne(PATIENT.withUser("shop", "secret")));
  }

  @Test
  void theExpectedNodeIsUsed() throws InterruptedException {
    first.ring = second.asOnlyNode("ours", "n0");
    second.ring = second.asOnlyNode("ours", "n1");
    var client = clientOfOne(PATIENT);
    writeUntilItReaches(second, client);
    client.connect().await().send("ECHO", "alone");
    assertThat(received.take().node()).isEqualTo(second);
  }

  @Test
  void eachNewConnectionIsCheckedAndTheSeedShowsTheRingAgain() throws InterruptedException {
    first.ring = second.asOnlyNode("ours", "n0");
    second.ring = second.asOnlyNode("ours", "n1");
    var client = clientOfOne(PATIENT);
    writeUntilItReaches(second, client);
    var moved = new ScriptedNode(vertx, received::add);
    moved.ring = moved.asOnlyNode("ours", "n1");
    first.ring = moved.asOnlyNode("ours", "n0");
    second.restartWith(second.asOnlyNode("theirs", "n1"));
    writeUntilItReaches(moved, client);
  }

  private void writeUntilItReaches(ScriptedNode wanted, TorcClient client) throws InterruptedException {
    for (var node = receiverOfAWrite(client); !node.equals(wanted); node = receiverOfAWrite(client)) {
      assertThat(node).isEqualTo(first);
    }
  }

  private ScriptedNode receiverOfAWrite(TorcClient client) throws InterruptedException {
    var set = client.keys(Codec.text()).set("k", "v");
    var write = received.take();
    write.answer("+OK");
    set.await();
    return write.node();
  }

  @Test
  void aSuspendedNodeLosesItsRequestsToAnother() throws InterruptedException {
    var sum = client(PATIENT).send("INCR", "n");
    var unanswered = received.take();
    unanswered.node().isSilent = true;
    var repeated = received.take();
    repeated.answer(":1");

    assertThat(sum.await().asLong()).isEqualTo(1);
    assertThat(repeated.node()).isNotEqualTo(unanswered.node());
  }

  @Test
  void aPlainWriteIsRepeatedOnlyAfterItsEarlierAttemptHasExpired() throws InterruptedException {
    var keys = clientOfOne(PATIENT).keys(Codec.text());
    long startNanos = System.nanoTime();
    var set = keys.set("k", "v");
    var lost = received.take();
    lost.socket().close();
    var repeated = received.take();
    long nodeMillis = ScriptedNode.CLOCK_MILLIS + (System.nanoTime() - startNanos) / 1_000_000;
    repeated.answer("+OK");

    set.await();
    assertThat(String.join(" ", lost.words())).matches("KV.ONCE \\S+ \\d+ 1 UNTIL \\d+ SET k v");
    assertThat(Long.parseLong(lost.words().get(5))).isBetween(ScriptedNode.CLOCK_MILLIS, nodeMillis);
    assertThat(repeated.words()).startsWith("KV.ONCE", lost.words().get(1), lost.words().get(2), "2", "UNTIL");
  }

  @Test
  void whereAllKeysAreOrderedADefaultWriteHasOnlyAnId() throws InterruptedException {
    first.upgradeToSeventh(true);
    var keys = clientOfOne(PATIENT).keys(Codec.text());
    var set = keys.set("k", "v");
    var lost = received.take();
    lost.socket().close();
    var repeated = received.take();
    repeated.answer("+OK");
    set.await();
    keys.delete("k");

    assertThat(repeated.words()).containsExactly("KV.ONCE", lost.words().get(1), lost.words().get(2), "2", "SET", "k",
        "v");
    assertThat(String.join(" ", received.take().words())).matches("KV.ONCE \\S+ \\d+ 1 KV.DEL k LEVEL STRONG");
  }

  @Test
  void aWriteThatMayHaveBeenPlainKeepsItsWordsWhenTheDefaultChanges() throws InterruptedException {
    first.upgradeToSeventh(false);
    clientOfOne(PATIENT).keys(Codec.text()).delete("k");
    var lost = received.take();
    first.restartWith(first.ring.replace("ordered\r\n:0", "ordered\r\n:1"));

    assertThat(List.of(lost, received.take())).map(it -> String.join(" ", it.words()))
        .allMatch(words -> words.matches("KV.ONCE \\S+ \\d+ \\d UNTIL \\d+ KV.DEL k AUTO"));
  }

  @Test
  void belowFormatSevenADeletionIsPlainAlsoIfTheRingIsHidden() throws InterruptedException {
    clientOfOne(PATIENT).keys(Codec.text()).delete("k");
    assertThat(String.join(" ", received.take().words())).matches("KV.ONCE \\S+ \\d+ 1 UNTIL \\d+ KV.DEL k");

    second.ring = "-NOPERM no";
    TorcClient.create(vertx, second.host(), PATIENT).keys(Codec.text()).delete("k");
    var unknown = received.take();
    unknown.answer("-ERR syntax error");
    assertThat(unknown.words()).containsExactly("KV.DEL", "k", "AUTO");
    assertThat(received.take().words()).containsExactly("KV.DEL", "k");
  }

  /** The clock of a scripted node shows the same time in each answer. */
  private static long spanMillis(Received attempt) {
    return Long.parseLong(attempt.words().get(5)) - ScriptedNode.CLOCK_MILLIS;
  }

  @Test
  void aPlainWriteLeavesTimeForItsRepetitionUnlessANodeHasRefusedIt() throws InterruptedException {
    clientOfOne(PATIENT).keys(Codec.text()).within(Duration.ofSeconds(9)).set("k", "v".repeat(9 << 20));
    var refused = received.take();
    refused.answer("-BUSY the time that UNTIL names has passed");

    assertThat(spanMillis(refused)).isLessThan(9_000);
    assertThat(spanMillis(received.take())).isGreaterThan(9_000);
  }

  @Test
  void aWriteOfManyShortKeysGetsTimeForEachKey() throws InterruptedException {
    clientOfOne(PATIENT).send("MSET", Collections.nCopies(2 * 100_000, "k").toArray());

    assertThat(spanMillis(received.take())).isGreaterThan(10_000);
  }

  @Test
  void withoutTheRingAPlainWriteIsRepeatedOnlyIfItsNodeHasClosedTheConnection() throws InterruptedException {
    first.ring = "-NOPERM no";
    second.ring = "-NOPERM no";
    var set = client(PATIENT).keys(Codec.text()).set("k", "v");
    received.take().socket().close();
    var repeated = received.take();
    repeated.node().isSilent = true;

    assertThat(repeated.words()).containsExactly("SET", "k", "v");
    assertThatThrownBy(set::await).isInstanceOf(TorcException.Uncertain.class)
        .hasMessageContaining("the right to send KV.RING");
    assertThat(received).isEmpty();
  }

  @Test
  void aLateReadAlsoGoesToAnotherNode() throws InterruptedException {
    var registry = new SimpleMeterRegistry();
    var value = client(PATIENT.withMetrics(registry)).keys(Codec.text()).value("k");
    var late = received.take();
    var hedge = received.take();
    hedge.answer("$1\r\nv");

    assertThat(value.await()).contains("v");
    assertThat(hedge.node()).isNotEqualTo(late.node());
    assertThat(registry.get("torc.client.hedges").counter().count()).isEqualTo(1);
    assertThat(registry.get("torc.client.requests").tag("outcome", "ok").timer().count()).isEqualTo(1);
  }

  @Test
  void aCommandWithoutAnIdIsRepeatedAfterARefusalButNotAfterALoss() throws InterruptedException {
    var sum = client(PATIENT).send(TorcCommand.of("INCR", "n").atMostOnce());
    received.take().answer("-NOREPLICAS too few");
    var repeated = received.take();
    repeated.socket().close();

    assertThatThrownBy(sum::await).isInstanceOf(TorcException.Uncertain.class);
    assertThat(repeated.words()).containsExactly("INCR", "n");
  }

  @Test
  void afterADoubtNoErrorSaysThatNothingWasApplied() throws InterruptedException {
    var sum = client(PATIENT).send("INCR", "n");
    received.take().answer("-UNCERTAIN no answer");
    received.take().answer("-NOPERM not any more");

    assertThatThrownBy(sum::await).isInstanceOf(TorcException.Uncertain.class).hasMessageContaining("NOPERM");
  }

  @Test
  void aCallIsUncertainIfANodeDropsItsRepetition() throws InterruptedException {
    var job = client(PATIENT).send("BLPOP", "jobs", 1);
    received.take().socket().close();
    received.take().answer("-ERR the client has left");

    assertThatThrownBy(job::await).isInstanceOf(TorcException.Uncertain.class);
  }

  @Test
  void anErrorOfTheCommandIsNotRepeated() throws InterruptedException {
    var sum = client(PATIENT).send("INCR", "n");
    received.take().answer("-WRONGTYPE no number");

    assertThatThrownBy(sum::await).isInstanceOfSatisfying(TorcException.Rejected.class,
        rejected -> assertThat(rejected.code()).isEqualTo("WRONGTYPE"));
  }

  @Test
  void aWriteThatWasNeverSentIsNotUncertain() {
    first.isSilent = true;
    var set = clientOfOne(PATIENT).keys(Codec.text()).within(Duration.ofMillis(50)).set("k", "v");

    assertThatThrownBy(set::await).isInstanceOf(TorcException.Unavailable.class).hasMessageContaining("50 ms");
  }

  @Test
  void aRequestAboveALimitFailsAtOnceAndAnEndedOneMakesRoom() throws InterruptedException {
    var keys = clientOfOne(PATIENT.withMaxOpen(1, 100)).keys(Codec.text());
    assertThat(keys.set("k", "x".repeat(100)).cause()).isInstanceOf(TorcException.Overloaded.class);
    var open = keys.set("k", "1");
    assertThat(keys.set("k", "2").cause()).isInstanceOf(TorcException.Overloaded.class);
    received.take().answer("+OK");
    open.await();

    keys.set("k", "3");
    assertThat(received.take().words()).endsWith("SET", "k", "3");
  }

  @Test
  void aClientClosesAfterItsOpenRequestsAndRefusesLaterOnes() throws InterruptedException {
    var client = clientOfOne(PATIENT);
    var open = client.keys(Codec.text()).set("k", "v");
    var closed = client.close();
    received.take().answer("+OK");
    closed.await();

    assertThat(open.succeeded()).isTrue();
    assertThat(client.send("PING").cause()).isInstanceOf(TorcException.Unavailable.class);
  }

  @Test
  void theEndOfVertxEndsTheOpenRequests() throws InterruptedException {
    var own = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    var open = TorcClient.create(own, first.host(), PATIENT).keys(Codec.text()).set("k", "v");
    received.take();
    own.close().await();

    assertThatThrownBy(open::await).isInstanceOf(TorcException.Uncertain.class);
  }

  @ParameterizedTest
  @EnumSource(value = ThreadingModel.class, names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
  void aClientEndsWithItsVerticle(ThreadingModel model) throws InterruptedException {
    var client = new AtomicReference<TorcClient>();
    var verticle = vertx.deployVerticle(context -> {
      client.set(clientOfOne(PATIENT));
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(model)).await();
    var open = client.get().keys(Codec.text()).set("k", "v");
    received.take();

    vertx.undeploy(verticle).await();

    assertThatThrownBy(open::await).isInstanceOf(TorcException.Uncertain.class).hasMessageContaining("is closed");
    assertThat(client.get().send("PING").cause()).isInstanceOf(TorcException.Unavailable.class);
  }

  @Test
  void aFutureCompletesOnTheContextOfItsCaller() throws InterruptedException {
    var keys = clientOfOne(PATIENT).keys(Codec.text());
    var isOwn = Promise.<Boolean>promise();
    vertx.deployVerticle(context -> {
      keys.value("k").onComplete(ended -> isOwn.complete(Vertx.currentContext().equals(context)));
      return Future.succeededFuture();
    }).await();
    received.take().answer("_");

    assertThat(isOwn.future().await()).isTrue();
  }

  @Test
  void aReplyThatAnInvalidationHasPassedIsNotCached() throws InterruptedException {
    var keys = clientOfOne(PATIENT.withNearCache(1 << 20, Duration.ofHours(1))).keys(Codec.text()).cached();
    var outdated = keys.value("k");
    received.take().answer(">2\r\n+invalidate\r\n*1\r\n+k\r\n$3\r\nold");
    assertThat(outdated.await()).contains("old");
    var present = keys.value("k");
    received.take().answer("$3\r\nnew");
    present.await();

    assertThat(keys.value("k").result()).contains("new");
  }

  @Test
  void theCacheDropsTheKeyThatWasUsedLeastRecently() {
    var cache = new NearCache(700, Duration.ofHours(1), new ClientMeters(PATIENT, new AtomicInteger()));
    var asked = new ArrayList<String>();
    for (var key : List.of("a", "b", "c", "a", "d", "a", "b")) {
      cache.read(key, "", () -> {
        asked.add(key);
        return Future.succeededFuture(TorcReply.NIL);
      });
    }
    assertThat(asked).containsExactly("a", "b", "c", "d", "b");
  }

  @Test
  void aScriptIsLoadedIfItsRepetitionMeetsANodeWithoutIt() throws InterruptedException {
    var result = client(PATIENT).eval("return 7", List.of("k"));
    received.take().socket().close();
    var repeated = received.take();
    repeated.answer("-NOSCRIPT No matching script");
    var next = received.take();
    assertThat(next.words()).containsExactly("SCRIPT", "LOAD", "return 7");
    // A late load is also sent to the other node.
    for (; next.words().contains("LOAD"); next = received.take()) {
      next.answer("+sha");
    }
    next.answer(":7");

    assertThat(next.words()).isEqualTo(repeated.words());
    assertThat(result.await().asLong()).isEqualTo(7);
  }

  @Test
  void aCallIsUncertainIfItsRepetitionFindsNoFunction() throws InterruptedException {
    var result = client(PATIENT).send("FCALL", "pay", 1, "k");
    received.take().socket().close();
    received.take().answer("-ERR Function not found");

    assertThatThrownBy(result::await).isInstanceOf(TorcException.Uncertain.class);
  }
}
