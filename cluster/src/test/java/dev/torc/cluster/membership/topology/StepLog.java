package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.AnswerHandler;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The context of a task. It keeps what the task asks, and a test answers it. */
final class StepLog implements TaskContext {
  private final NodeId self;
  private final List<Asked> asked = new ArrayList<>();
  private final RandomGenerator random = new SplittableRandom(1);
  final TreeSet<NodeId> down = new TreeSet<>();
  boolean isIdle = true;
  private Ring ring = Ring.empty();
  private long millis = 1_000;

  record Asked(NodeId node, StoreStep step, AnswerHandler then) {}

  StepLog(NodeId self) {
    this.self = self;
  }

  void follow(Topology topology) {
    ring = Ring.of(topology, ring);
  }

  void pass(long forMillis) {
    millis += forMillis;
  }

  /** What was asked since the last call. */
  List<Asked> taken() {
    var taken = List.copyOf(asked);
    asked.clear();
    return taken;
  }

  void answer(Function<Asked, StoreAnswer> answers) {
    taken().forEach(it -> it.then().on(answers.apply(it), this));
  }

  @Override
  public Moment now() {
    return new Moment(millis, millis);
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public Ring ring() {
    return ring;
  }

  @Override
  public boolean isLive(NodeId node) {
    return !down.contains(node);
  }

  @Override
  public boolean isIdle() { return isIdle; }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void ask(NodeId node, StoreStep step, long timeoutMillis, AnswerHandler then) {
    asked.add(new Asked(node, step, then));
  }

  @Override
  public void begin(Request request, BiConsumer<Outcome, TaskContext> then) {
    throw new UnsupportedOperationException("no request expected: " + request);
  }

  @Override
  public void announce(Effect.Event event) {
    throw new UnsupportedOperationException("no event expected: " + event);
  }
}
