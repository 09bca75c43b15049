package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Three nodes that hold every key. Their reapers use a network without errors, in which a test can intervene. */
final class ReapingNet {
  static final long NOON = 1_700_000_000_000L;
  static final ReapingConfig CONFIG = new ReapingConfig(3_600_000, 0, 60_000, 1_000, 2);

  final List<MemoryReplicaStore> stores = new ArrayList<>();
  final List<Upkeep> upkeeps = new ArrayList<>();
  /** When each node's oldest hint began; {@code MAX_VALUE} without hints. */
  final long[] oldestHint = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
  final TreeSet<Integer> silent = new TreeSet<>();
  final List<StoreStep> performed = new ArrayList<>();
  /** Called with each step before it is performed. */
  Consumer<StoreStep> before = step -> {};
  Ring ring;
  private final Deque<Runnable> queue = new ArrayDeque<>();
  private long millis;

  ReapingNet() {
    this(CONFIG);
  }

  ReapingNet(ReapingConfig config) {
    this(() -> new Reaper(config, key -> 0));
  }

  ReapingNet(Supplier<BackgroundTask> task) {
    var members = new ArrayList<RingMember>();
    for (int i = 0; i < 3; i++) {
      members.add(new RingMember(new NodeId(i + 1), i, 1, "", ""));
    }
    ring = Ring.of(members, 3);
    for (int i = 0; i < 3; i++) {
      var clock = new HybridClock(0, 5_000);
      stores.add(new MemoryReplicaStore(clock, new SplittableRandom(i)));
      upkeeps.add(
          new Upkeep(new NodeId(i + 1), clock, new SplittableRandom(i), List.of(task.get())));
      perform(i, upkeeps.get(i).onRing(ring, now()));
      for (int peer = 0; peer < 3; peer++) {
        if (peer != i) {
          perform(i, upkeeps.get(i).onPeerUp(new NodeId(peer + 1), now()));
        }
      }
    }
  }

  Moment now() {
    return new Moment(1_000_000 + millis, NOON + millis);
  }

  StoreAnswer at(int node, StoreStep step) {
    return stores.get(node).perform(List.of(step), now()).getFirst();
  }

  /** Lets time pass and runs all events. */
  void pass(long forMillis) {
    millis += forMillis;
    for (int i = 0; i < 3; i++) {
      perform(i, upkeeps.get(i).onTick(now()));
    }
    while (!queue.isEmpty()) {
      queue.poll().run();
    }
  }

  void perform(int node, List<Effect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case Effect.Store store -> queue.add(() -> stored(node, store));
        case Effect.Send send -> send(node, send.to(), send.message());
        case Effect.Answer answer -> throw new AssertionError(answer);
        case Effect.Reply reply -> throw new AssertionError(reply);
        case Effect.Begin begin -> throw new AssertionError(begin);
        case Effect.Execute round -> throw new AssertionError(round);
        case Effect.Announce announce -> {
        }
      }
    }
  }

  private void stored(int node, Effect.Store store) {
    perform(node, upkeeps.get(node).onStored(new long[] {store.ticket()}, List.of(answer(node, store.step())), now()));
  }

  private void send(int from, NodeId to, PeerMessage message) {
    if (message instanceof PeerMessage.Together together) {
      together.parts().forEach(part -> send(from, to, part));
      return;
    }
    var ask = (PeerMessage.Perform) message;
    int target = (int) to.value() - 1;
    if (!silent.contains(target)) {
      queue.add(() -> perform(from, upkeeps.get(from)
          .onPeerMessage(new PeerMessage.Performed(ask.id(), 0, answer(target, ask.step())), now())));
    }
  }

  private StoreAnswer answer(int node, StoreStep step) {
    if (EpochStep.within(step) instanceof HintStep.Report && at(node, step) instanceof ReapAnswer.Reported own) {
      return new ReapAnswer.Reported(new HintAnswer.Tally(List.of(), oldestHint[node]), own.epoch(), own.watermark());
    }
    before.accept(step);
    performed.add(step);
    return at(node, step);
  }
}
