package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CollectionExpiryTest {
  private static final long TIMEOUT_MILLIS = 5_000;
  private static final Moment NOW = new Moment(1_000, 1_000_000);
  private static final Ring RING = Ring.of(
      IntStream.range(0, 3).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", "")).toList(), 3);
  private static final List<NodeId> OWNERS = RING.preferenceList(key(0).slot()).nodes();

  private final ArrayDeque<Expired> overdue = new ArrayDeque<>();
  private final List<Bytes> results = new ArrayList<>();
  private int parts = 1;

  @Test
  void theFirstReplicaBeginsABatchAndPassesOnItsResult() {
    var node = node(0);
    var begun = begun(node, 0, 1);
    assertThat(begun).extracting(Effect.Begin::request).containsExactly(
        new Request.Ordered(List.of(key(0)), key(0).bytes(), ChosenLevels.MAJORITY, TIMEOUT_MILLIS,
            false, false));
    assertThat(begun(node, 0, 1)).as("a key has one open request").isEmpty();
    node.onOutcome(begun.getFirst().ticket(), executed(), NOW);
    assertThat(results).containsExactly(Bytes.of("events"));
  }

  @Test
  void aRequestThatLeavesExpiredFieldsIsFollowedByAnotherOne() {
    parts = 2;
    var node = node(0);
    var first = begun(node, 0, 1).getFirst();
    var second = (Effect.Begin) node.onOutcome(first.ticket(), executed(), NOW).getFirst();

    assertThat(second.request()).isEqualTo(first.request());
    assertThat(begun(node, 0, 1)).as("a key has one open request").isEmpty();
    assertThat(node.onOutcome(second.ticket(), executed(), NOW)).isEmpty();
  }

  @Test
  void anotherReplicaLeavesTheFurtherPartsToTheFirstOne() {
    parts = 2;
    var node = node(1);
    var first = begun(node, CollectionExpiry.PATIENCE_MILLIS, 1).getFirst();

    assertThat(node.onOutcome(first.ticket(), executed(), NOW)).isEmpty();
    assertThat(begun(node, CollectionExpiry.PATIENCE_MILLIS, 1)).isEmpty();

    overdue.add(new Expired(key(0), 0));
    assertThat(node.onTick(new Moment(NOW.steadyMillis() + CollectionExpiry.PATIENCE_MILLIS, NOW.wallMillis())))
        .hasSize(1);
  }

  @Test
  void anotherReplicaBeginsOneIfTheKeyIsStillThereLater() {
    var node = node(1);
    assertThat(begun(node, CollectionExpiry.PATIENCE_MILLIS - 1, 1)).isEmpty();
    assertThat(begun(node, CollectionExpiry.PATIENCE_MILLIS, 1)).hasSize(1);
  }

  @Test
  void theSecondReplicaDoesNotWaitForAFirstOneThatIsDown() {
    var node = node(1);
    node.onPeerDown(OWNERS.getFirst(), NOW);
    assertThat(begun(node, 0, 1)).hasSize(1);
  }

  @Test
  void theEndOfARequestBeginsTheNextOneUnlessItFailed() {
    var node = node(0);
    var begun = begun(node, 0, 2 * CollectionExpiry.MOST_OPEN);
    assertThat(begun).hasSize(CollectionExpiry.MOST_OPEN);
    assertThat(node.onOutcome(begun.get(0).ticket(), executed(), NOW)).hasSize(1);
    assertThat(node.onOutcome(begun.get(1).ticket(), new Outcome.Uncertain("no answer"), NOW)).isEmpty();
    assertThat(node.onTick(NOW)).filteredOn(Effect.Begin.class::isInstance).hasSize(1);
  }

  @Test
  void aNodeWithoutAWatermarkBeginsNoneUntilItHasOneAgain() {
    var node = node(0);
    node.onOutcome(begun(node, 0, 1).getFirst().ticket(), new Outcome.Uncertain("no answer"), NOW);
    answer(node, node.onTick(NOW), new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "no answer"));

    overdue.add(new Expired(key(0), NOW.wallMillis()));
    answer(node, node.onTick(NOW), new BatchAnswer.Watermark(0, List.of(), 0));
    assertThat(overdue).isEmpty();
    assertThat(begun(node, 0, 1)).hasSize(1);
  }

  /** Otherwise the waiting keys would keep the store from expiring strings. */
  @Test
  void keysAreDroppedWhileNoBatchIsPossible() {
    var alone = node(0);
    OWNERS.forEach(peer -> alone.onPeerDown(peer, NOW));
    assertThat(begun(alone, 0, 1_000)).isEmpty();
    assertThat(overdue).isEmpty();
  }

  private List<Effect.Begin> begun(Upkeep node, long sinceMillis, int keys) {
    IntStream.range(0, keys).forEach(i -> overdue.add(new Expired(key(i), NOW.wallMillis() - sinceMillis)));
    return node.onTick(NOW).stream().map(Effect.Begin.class::cast).toList();
  }

  private static void answer(Upkeep node, List<Effect> effects, StoreAnswer answer) {
    assertThat(effects).singleElement().isInstanceOf(Effect.Store.class);
    node.onStored(new long[] {((Effect.Store) effects.getFirst()).ticket()}, List.of(answer), NOW);
  }

  private Upkeep node(int place) {
    var task = new CollectionExpiry(() -> Optional.ofNullable(overdue.poll()), Key::bytes,
        reply -> results.add(reply) && results.size() < parts, key -> 0,
        TIMEOUT_MILLIS);
    var node = new Upkeep(OWNERS.get(place), new HybridClock(0, 5_000), new SplittableRandom(1), List.of(task));
    node.onRing(RING, NOW);
    OWNERS.forEach(peer -> node.onPeerUp(peer, NOW));
    return node;
  }

  private static Outcome executed() {
    return new Outcome.Executed(Bytes.of("events"), List.of(), true, 3);
  }

  private static Key key(int number) {
    return Key.of(Bytes.of("{one slot}" + number));
  }
}
