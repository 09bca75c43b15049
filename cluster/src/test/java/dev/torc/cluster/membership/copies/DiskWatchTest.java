package dev.torc.cluster.membership.copies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.MemoryDisks;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node 0 runs the task, and each node has a book of disks. */
class DiskWatchTest {
  private static final int NODES = 8;
  private static final NodeId SELF = new NodeId(0);
  private static final NodeId PEER = new NodeId(1);

  private final Ring ring = Ring.of(
      IntStream.range(0, NODES).mapToObj(id -> new RingMember(new NodeId(id), id, 1, "", "")).toList(), NODES);
  private final List<MemoryDisks> stores = IntStream.range(0, NODES).mapToObj(id -> new MemoryDisks()).toList();
  private final MemoryDisks own = stores.getFirst();
  private final List<NodeId> outdating = new ArrayList<>();
  private final Upkeep upkeep = new Upkeep(SELF, new HybridClock(0, 5_000), new SplittableRandom(1),
      List.of(new DiskWatch(own::known, 1_000, outdating::add)));
  private Moment now = new Moment(0, 1_000_000);
  private int messages;

  @Test
  void eachPeerLearnsAWriteSoonWithBoundedTrafficAndAnIdleNodeSendsNothing() {
    connect();
    for (int second = 0; second < 10; second++) {
      own.onWritten();
      assertThat(messagesInASecond()).isEqualTo(3);
    }
    assertThat(messagesInASecond() + messagesInASecond()).isEqualTo(NODES - 1 - 3);
    assertThat(stores).allMatch(store -> store.known().of(SELF).equals(own.known().of(SELF)));
    assertThat(messagesInASecond()).isZero();
  }

  @Test
  void theNumberDoesNotRiseInDoubt() {
    own.doubt(true);
    connect();
    messagesInASecond();
    assertThat(answer(SELF, new DiskStep.Raise(true))).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(own.known().of(SELF).latest().number()).isZero();
  }

  @Test
  void aRaiseForReapingComesAfterASyncOfAllWrites() {
    var numbers = new ArrayList<Long>();
    own.syncBy(() -> numbers.add(own.known().of(SELF).latest().number()));
    answer(SELF, new DiskStep.Raise(false));
    answer(SELF, new DiskStep.Raise(true));
    answer(SELF, new DiskStep.Raise(true));
    assertThat(numbers).containsExactly(own.known().of(SELF).latest().number() - 1);
  }

  @Test
  void aPeerThatKnowsALaterStateEndsTheNodeAsSoonAsItIsUp() {
    stores.get(1).write(own.known().with(SELF, Disks.of(Disks.NONE.next(5))));
    connect();
    assertThat(outdating).containsExactly(PEER);
    assertThat(own.known().of(SELF).latest().id()).isZero();
  }

  @Test
  void aNodeLearnsFromItsPeersWhatItHasMissed() {
    var missed = Disks.of(Disks.NONE.next(5));
    stores.get(1).write(own.known().with(new NodeId(2), missed));
    connect();
    assertThat(own.known().of(new NodeId(2)).latest()).isEqualTo(missed.latest());
  }

  private void connect() {
    perform(upkeep.onRing(ring, now));
    IntStream.range(1, NODES).forEach(id -> perform(upkeep.onPeerUp(new NodeId(id), now)));
  }

  private int messagesInASecond() {
    messages = 0;
    now = now.plus(1_000);
    perform(upkeep.onTick(now));
    return messages;
  }

  private void perform(List<Effect> effects) {
    for (var effect : effects) {
      if (effect instanceof Effect.Store store) {
        perform(upkeep.onStored(new long[] {store.ticket()}, List.of(answer(SELF, store.step())), now));
      } else if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform ask) {
        messages++;
        perform(upkeep.onPeerMessage(new PeerMessage.Performed(ask.id(), 0, answer(send.to(), ask.step())), now));
      }
    }
  }

  private StoreAnswer answer(NodeId node, StoreStep step) {
    return stores.get((int) node.value()).perform((DiskStep) step, node, ring, now.wallMillis());
  }
}
