package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A node that has just stopped still counts as up. So a step that declares it dead waits for the detector.
 *
 * @param <T> a step
 */
public final class DetectorWait<T> {
  /** By this time, the phi of a node that has stopped is above {@link #USUAL_PHI}. */
  static final long DETECTION_MILLIS = 4_500;
  private static final double USUAL_PHI = 1;

  private record Postponed<T>(List<NodeId> dead, long endMillis, T step) {}

  private final NodeId self;
  private final Predicate<NodeId> isUp;
  private final List<Postponed<T>> postponed = new ArrayList<>();

  public DetectorWait(NodeId self, Predicate<NodeId> isUp) {
    this.self = self;
    this.isUp = isUp;
  }

  /** Returns the step if it need not wait. */
  public Optional<T> onStep(List<NodeId> dead, T step, long steadyMillis) {
    if (dead.contains(self) || dead.stream().noneMatch(isUp)) {
      return Optional.of(step);
    }
    postponed.add(new Postponed<>(dead, steadyMillis + DETECTION_MILLIS, step));
    return Optional.empty();
  }

  /**
   * Returns the steps whose wait has ended. After uneven heartbeats, the detector needs longer. So the wait continues
   * for a silent node that still counts as up.
   */
  public List<T> onTick(Function<NodeId, Optional<Double>> phiOf, long steadyMillis) {
    Predicate<NodeId> isHeard = id -> phiOf.apply(id).filter(phi -> phi < USUAL_PHI).isPresent();
    var due = postponed.stream().filter(it -> it.dead.stream().noneMatch(isUp)
        || steadyMillis >= it.endMillis && it.dead.stream().anyMatch(isHeard)).toList();
    postponed.removeAll(due);
    return due.stream().map(Postponed::step).toList();
  }
}
