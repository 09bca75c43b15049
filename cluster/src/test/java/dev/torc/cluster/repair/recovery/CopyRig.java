package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.AnswerHandler;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** A node that catches up from two others in simulated time. A test says what the stores answer, and when. */
abstract class CopyRig {
  static final NodeId SELF = RecoveryTranscript.SELF;
  static final List<NodeId> SOURCES = List.of(RecoveryTranscript.B, RecoveryTranscript.C);
  static final long TICK_MILLIS = 10;

  private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private CatchUp task;
  long millis;
  long roundTripMillis;
  boolean isIdle = true;
  Ring ring = RecoveryTranscript.THREE;
  List<Integer> factors = List.of(0);

  abstract StoreAnswer answer(NodeId node, StoreStep step);

  /** The time of the step in its store, without the network. */
  abstract long delayMillis(NodeId node, StoreStep step);

  /** The steps that an earlier process has left open are not performed. */
  void start(CatchUpConfig config, SlotStates slots, Trees trees) {
    events.clear();
    task = new CatchUp(config, slots, trees, () -> factors, () -> KnownDisks.NONE, state -> {});
  }

  void pass(long duration) {
    for (long end = millis + duration; millis < end; millis++) {
      while (events.containsKey(millis)) {
        events.remove(millis).forEach(Runnable::run);
      }
      if (millis % TICK_MILLIS == 0) {
        task.onTick(context);
      }
    }
  }

  final TaskContext context = new TaskContext() {
    @Override
    public Moment now() {
      return new Moment(10_000 + millis, RecoveryTranscript.NOON + millis);
    }

    @Override
    public NodeId self() {
      return SELF;
    }

    @Override
    public Ring ring() {
      return ring;
    }

    @Override
    public boolean isLive(NodeId node) {
      return true;
    }

    @Override
    public long farthestMillis(List<NodeId> nodes) {
      return roundTripMillis;
    }

    @Override
    public boolean isIdle() { return isIdle; }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public void ask(NodeId node, StoreStep step, long timeoutMillis, AnswerHandler then) {
      long delay = Math.max(1, delayMillis(node, step)) + (node.equals(SELF) ? 0 : roundTripMillis);
      events.computeIfAbsent(millis + Math.min(delay, timeoutMillis), none -> new ArrayList<>()).add(() -> then
          .on(delay > timeoutMillis ? new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "") : answer(node, step), this));
    }

    @Override
    public void begin(Request request, BiConsumer<Outcome, TaskContext> then) {
      throw new AssertionError(request);
    }

    @Override
    public void announce(Effect.Event event) {
      throw new AssertionError(event);
    }
  };
}
