package dev.torc.cluster.pubsub.notification;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.AnswerHandler;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three replicas, each with its store and its watch. An event that one of them sends reaches the others at once. */
class ExpiryWatchTest {
  private static final Key KEY = Key.of(Bytes.of("session"));
  private static final long NOON = 1_700_000_000_000L;
  private static final long DUE = NOON + 10_000;

  private final List<Node> nodes = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private Ring ring;
  private long millis;

  private final class Node implements TaskContext {
    private final NodeId id;
    private final MemoryReplicaStore store;
    private final ArrayDeque<Expired> expired = new ArrayDeque<>();
    private final ArrayDeque<Expired> sentByOthers = new ArrayDeque<>();
    private final ExpiryWatch watch = new ExpiryWatch(() -> Optional.ofNullable(expired.poll()),
        () -> Optional.ofNullable(sentByOthers.poll()), key -> 0, this::send);
    private boolean isUp = true;
    /** For mutants: the node gets no events of others, or no answers. */
    private boolean isDeaf;
    private boolean isAlone;

    private Node(int number) {
      id = new NodeId(number);
      store = new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(number));
    }

    private void send(KeyEvent event) {
      sent.add(event.kind().word() + " " + event.key().bytes() + " by " + place());
      nodes.stream().filter(other -> other != this && other.isUp && !other.isDeaf)
          .forEach(other -> other.sentByOthers.add(new Expired(event.key(), now().wallMillis())));
    }

    private int place() {
      return ring.preferenceList(KEY.slot()).indexOf(id);
    }

    private void sweep() {
      store.sweepExpired(10, now(), (key, atMillis) -> expired.add(new Expired(key, atMillis)));
    }

    private StoreAnswer perform(StoreStep step) {
      return store.perform(List.of(step), now()).getFirst();
    }

    @Override
    public Moment now() {
      return new Moment(1_000_000 + millis, NOON + millis);
    }

    @Override
    public NodeId self() {
      return id;
    }

    @Override
    public Ring ring() {
      return ring;
    }

    @Override
    public boolean isLive(NodeId node) {
      return nodes.get((int) node.value()).isUp;
    }

    @Override
    public RandomGenerator random() {
      throw new AssertionError("nothing is random");
    }

    @Override
    public void ask(NodeId node, StoreStep step, long timeoutMillis, AnswerHandler then) {
      then.on(isAlone && !node.equals(id)
          ? new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "no answer")
          : nodes.get((int) node.value()).perform(step), this);
    }

    @Override
    public void begin(Request request, BiConsumer<Outcome, TaskContext> then) {
      throw new AssertionError(request);
    }

    @Override
    public void announce(Effect.Event event) {
      throw new AssertionError(event);
    }
  }

  @BeforeEach
  void writeOneValueToAllReplicas() {
    ring = Ring.of(IntStream.range(0, 3).mapToObj(i -> new RingMember(new NodeId(i), i, 1, "", "")).toList(), 3);
    IntStream.range(0, 3).forEach(i -> nodes.add(new Node(i)));
    put(Content.of(Bytes.of("v"), DUE), nodes);
  }

  private void put(Content content, List<Node> replicas) {
    var stored = (StoreAnswer.Stored) replicas.getFirst().perform(new StoreStep.Put(KEY, content, Causality.BLIND, 0));
    replicas.forEach(node -> node.perform(new StoreStep.Merge(KEY, stored.record())));
  }

  /** The replica at this place of the key's preference list. */
  private Node at(int place) {
    return nodes.stream().filter(node -> node.place() == place).findFirst().orElseThrow();
  }

  private void pass(long forMillis) {
    for (long end = millis + forMillis; millis < end; millis += 100) {
      for (var node : nodes) {
        if (node.isUp) {
          node.sweep();
          node.watch.onTick(node);
        }
      }
    }
  }

  @Test
  void theFirstReplicaSendsTheEventOnceWithinASecond() {
    pass(10_000);
    assertThat(sent).isEmpty();
    pass(1_000);
    assertThat(sent).containsExactly("expired session by 0");
    pass(60_000);
    assertThat(sent).hasSize(1);
  }

  @Test
  void anEarlierSiblingThatLivesLongerDoesNotSuppressTheEvent() {
    var raced = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(77, 1), Content.of(Bytes.of("w"), DUE + 5_000));
    nodes.forEach(node -> node.perform(new StoreStep.Merge(KEY, raced)));

    pass(11_000);
    assertThat(sent).containsExactly("expired session by 0");
    pass(20_000);
    assertThat(sent).hasSize(1);
  }

  @Test
  void withoutTheFirstReplicaTheNextOneSendsIt() {
    pass(5_000);
    at(0).isUp = false;
    pass(6_000);
    assertThat(sent).containsExactly("expired session by 1");
    at(0).isUp = true;
    pass(60_000);
    assertThat(sent).as("the first replica finds the expired value when it is back").hasSize(1);
  }

  @Test
  void ifTheFirstReplicaDiesWithTheEventTheNextOneSendsIt() {
    pass(10_000);
    at(1).sweep();
    at(2).sweep();
    at(1).watch.onTick(at(1));
    at(2).watch.onTick(at(2));
    at(0).isUp = false;
    pass(10_000);
    assertThat(sent).containsExactly("expired session by 1");
  }

  @Test
  void aLaterExpiryOrValueLeavesNoEventForTheEarlierOne() {
    put(Content.of(Bytes.of("v"), DUE + 20_000), nodes);
    pass(25_000);
    assertThat(sent).isEmpty();
    put(Content.of(Bytes.of("w")), nodes);
    pass(60_000);
    assertThat(sent).isEmpty();
  }

  /** A command has removed the earlier value, so no store has reported that one. */
  @Test
  void theEventOfAnEarlierValueDoesNotReplaceThatOfTheNextOne() {
    pass(9_000);
    nodes.forEach(node -> node.sentByOthers.add(new Expired(KEY, node.now().wallMillis())));
    pass(5_000);
    assertThat(sent).containsExactly("expired session by 0");
  }

  @Test
  void aReplicaThatHasMissedTheLaterExpirySendsNothing() {
    put(Content.of(Bytes.of("v"), DUE + 20_000), List.of(at(1), at(2)));
    pass(25_000);
    assertThat(sent).isEmpty();
    pass(10_000);
    assertThat(sent).hasSize(1);
  }

  @Test
  void withoutTheOthersVersionsItWouldSendAnEventForAValueThatIsAlive() {
    at(0).isAlone = true;
    put(Content.of(Bytes.of("v"), DUE + 20_000), List.of(at(1), at(2)));
    pass(25_000);
    assertThat(sent).containsExactly("expired session by 0");
  }

  @Test
  void withoutTheEventsOfOthersEachReplicaWouldSendOne() {
    nodes.forEach(node -> node.isDeaf = true);
    pass(20_000);
    assertThat(sent).hasSize(3);
  }
}
