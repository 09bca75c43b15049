package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Notes what must not happen on a healthy network, however slow it is. */
public final class Troubles {
  private static final long SAMPLE_MILLIS = 100;
  private static final List<Effect.Event> EVENTS = List.of(Effect.Event.BATCH_RECOVERED,
      Effect.Event.BATCH_ABORTED_UNANSWERED, Effect.Event.REFUSED_LATE);

  private final SimCluster cluster;
  private final Set<String> seen = new TreeSet<>();

  public Troubles(SimCluster cluster) {
    this.cluster = cluster;
    cluster.watch(step -> {
      if (step instanceof HintStep.Keep) {
        seen.add("a hint");
      }
    });
    cluster.kernel().every(SAMPLE_MILLIS, () -> cluster.nodes().forEach(
        node -> node.fitness().complaint().ifPresent(complaint -> seen.add("node " + node.index() + " " + complaint))));
  }

  public List<String> found() {
    var found = new ArrayList<>(seen);
    EVENTS.stream().filter(cluster.counts()::containsKey)
        .forEach(event -> found.add(cluster.counts().get(event) + " " + event));
    // An executor declines requests while gossip spreads its remoteness or saturation. They are handed on too.
    int passedOver = cluster.counts().getOrDefault(Effect.Event.STRONG_HANDED_ON, 0)
        - cluster.counts().getOrDefault(Effect.Event.EXECUTION_DECLINED, 0);
    if (passedOver > 0) {
      found.add(passedOver + " executors were passed over");
    }
    if (cluster.costs().closedLinks() > 0) {
      found.add(cluster.costs().closedLinks() + " closed links");
    }
    return found;
  }
}
