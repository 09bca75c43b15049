package dev.torc.cluster.restore;

import dev.torc.cluster.ring.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Leads the nodes through one backup. A step begins when all have completed the one before, so all copies are taken
 * while all nodes are held. A node that fails, is silent or is late takes no further part.
 */
public final class BackupRound {
  /** The names are sent. */
  public enum Step {
    PREPARE(600_000, 5_000),
    /** The limits of this step and the next are together below the 10 s of a hold. */
    HOLD(5_500, 1_500),
    TAKE(3_000, 1_500),
    /** It ends the hold. */
    UPLOAD(Long.MAX_VALUE, 30_000),
    END(0, 0);

    private final long mostMillis;
    private final long silentMillis;

    Step(long mostMillis, long silentMillis) {
      this.mostMillis = mostMillis;
      this.silentMillis = silentMillis;
    }
  }

  private record Heard(int steps, long atMillis) {}

  private final Map<NodeId, Heard> nodes = new TreeMap<>();
  private final Map<NodeId, String> failures = new TreeMap<>();
  private Step step = Step.PREPARE;
  private long sinceMillis;

  public BackupRound(List<NodeId> members, long nowMillis) {
    members.forEach(node -> nodes.put(node, new Heard(0, nowMillis)));
    sinceMillis = nowMillis;
  }

  /** @param steps that the node has completed */
  public void onProgress(NodeId node, int steps, long nowMillis) {
    if (nowMillis - sinceMillis <= step.mostMillis) {
      nodes.replace(node, new Heard(steps, nowMillis));
    }
  }

  public void onFailure(NodeId node, String why) {
    if (nodes.remove(node) != null) {
      failures.put(node, why);
    }
  }

  /** The step that the nodes are to do now. */
  public Step next(long nowMillis) {
    for (var node : awaited()) {
      if (nowMillis - sinceMillis > step.mostMillis) {
        onFailure(node, "its step " + step + " took more than " + step.mostMillis + " ms");
      } else if (nowMillis - nodes.get(node).atMillis > step.silentMillis) {
        onFailure(node, "it does not answer");
      }
    }
    if (step != Step.END && awaited().isEmpty()) {
      step = nodes.isEmpty() ? Step.END : Step.values()[step.ordinal() + 1];
      sinceMillis = nowMillis;
    }
    return step;
  }

  private List<NodeId> awaited() {
    return nodes.keySet().stream().filter(node -> step != Step.END && nodes.get(node).steps <= step.ordinal()).toList();
  }

  /** At the end, each other member has uploaded its copy. */
  public Map<NodeId, String> failures() {
    return Collections.unmodifiableMap(failures);
  }
}
