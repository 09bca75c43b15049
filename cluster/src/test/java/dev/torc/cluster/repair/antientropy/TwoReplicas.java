package dev.torc.cluster.repair.antientropy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/** Two nodes that compare their records, without other components. Messages are encoded, counted and decoded. */
final class TwoReplicas {
  static final NodeId HERE = new NodeId(1);
  static final NodeId THERE = new NodeId(2);
  static final Ring RING = Ring.of(List.of(new RingMember(HERE, 0, 1, "", ""), new RingMember(THERE, 1, 1, "", "")), 2);
  static final long INTERVAL = 10_000;
  private static final long TICK_MILLIS = 10;

  private final List<PairRound> rounds = new ArrayList<>();
  private final Upkeep upkeep;
  private final Function<StoreStep, StoreAnswer> here;
  private final Function<StoreStep, StoreAnswer> there;
  private int sent;
  private long bytes;
  private int announced;
  private boolean lists;
  private boolean takesIn;
  private long steady = 1_000;

  TwoReplicas(Trees trees, Function<StoreStep, StoreAnswer> here, Function<StoreStep, StoreAnswer> there) {
    this.here = here;
    this.there = there;
    var task = new AntiEntropy(new AntiEntropyConfig(INTERVAL, 5_000, 100 << 20), trees, () -> takesIn, rounds::add);
    upkeep = new Upkeep(HERE, new HybridClock(0, 5_000), new SplittableRandom(1), List.of(task));
    perform(upkeep.onRing(RING, now()));
    perform(upkeep.onPeerUp(THERE, now()));
  }

  /** Whether the first node is catching up with all its records. */
  void takeIn(boolean newTakesIn) {
    takesIn = newTakesIn;
  }

  List<PairRound> rounds() {
    return rounds;
  }

  int sent() {
    return sent;
  }

  /** Bytes of all messages in both directions. */
  long bytes() {
    return bytes;
  }

  int announced() {
    return announced;
  }

  Moment now() {
    return new Moment(steady, 1_800_000_000_000L + steady);
  }

  void pass(long millis) {
    for (long end = steady + millis; steady < end; steady += TICK_MILLIS) {
      perform(upkeep.onTick(now()));
    }
  }

  /** Runs until a round has ended. Returns the bytes of that round alone. */
  PairRound round() {
    sent = 0;
    bytes = 0;
    int before = rounds.size();
    for (int i = 0; i < 10_000_000 && rounds.size() == before; i++) {
      pass(TICK_MILLIS);
    }
    return rounds.getLast();
  }

  /** Runs until the keys of a leaf were listed, so that the differences are known but not checked again. */
  void untilLookedAtOnce() {
    lists = false;
    for (int i = 0; i < 10_000 && !lists; i++) {
      pass(TICK_MILLIS);
    }
  }

  private void perform(List<Effect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case Effect.Store store ->
          perform(upkeep.onStored(new long[] {store.ticket()}, List.of(here.apply(store.step())), now()));
        case Effect.Send send -> arrive(send.message());
        case Effect.Execute round -> throw new AssertionError(round);
        case Effect.Announce announce -> announced++;
        default -> throw new AssertionError(effect);
      }
    }
  }

  private void arrive(PeerMessage message) {
    byte[] asked = PeerCodec.encode(message);
    var answers = new ArrayList<PeerMessage.Single>();
    for (var part : parts(PeerCodec.decode(asked)).toList()) {
      var perform = (PeerMessage.Perform) part;
      lists |= perform.step() instanceof TreeStep.Digests;
      var step = perform.step() instanceof TreeStep.Compare compare ? compare.among(SlotSet.ALL) : perform.step();
      answers.add(new PeerMessage.Performed(perform.id(), 0, there.apply(step)));
    }
    byte[] answered = PeerCodec.encode(answers.size() == 1 ? answers.getFirst() : new PeerMessage.Together(answers));
    sent++;
    bytes += asked.length + answered.length;
    perform(upkeep.onPeerMessage(PeerCodec.decode(answered), now()));
  }

  private static Stream<? extends PeerMessage.Single> parts(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Single single -> Stream.of(single);
      case PeerMessage.Together together -> together.parts().stream();
      case PeerMessage.Notice other -> throw new AssertionError(other);
    };
  }
}
