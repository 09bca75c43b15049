package dev.torc.cluster.restore;

import dev.torc.cluster.data.ring.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Leads the nodes through one backup. A step begins when all have completed the one before, so all copies are taken
 * while all nodes are held. If a hold has ended too early, all nodes begin another attempt ({@link BackupHolds}). A
 * node that fails or is silent takes no further part.
 */
public final class BackupRound {
  /** The names are sent. */
  public enum Step {
    PREPARE(600_000, 5_000),
    /** The limits of this step and the next are together below the longest hold. */
    HOLD(5_500, 1_500),
    TAKE(3_000, 1_500),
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

  private final Predicate<Set<NodeId>> isEnough;
  private final Map<NodeId, Heard> nodes = new TreeMap<>();
  private final Map<NodeId, String> failures = new TreeMap<>();
  private final BackupHolds holds = new BackupHolds();
  private Step step = Step.PREPARE;
  private long sinceMillis;

  // Of the present attempt.
  private int attempt;
  private int failuresBefore;
  /** How long each node has needed for the step {@link Step#HOLD}. */
  private final Map<NodeId, Long> heldMillis = new TreeMap<>();
  /** The nodes whose hold has ended before the step {@link Step#TAKE}. */
  private final Set<NodeId> late = new TreeSet<>();

  /** @param isEnough whether the copies of these nodes have each acknowledged write */
  public BackupRound(List<NodeId> members, Predicate<Set<NodeId>> isEnough, long nowMillis) {
    this.isEnough = isEnough;
    members.forEach(node -> nodes.put(node, new Heard(0, nowMillis)));
    sinceMillis = nowMillis;
  }

  /** Counts from 0. */
  public int attempt() {
    return attempt;
  }

  public int holdMillis() {
    return holds.millis();
  }

  public boolean takesPart(NodeId node) {
    return nodes.containsKey(node);
  }

  /** @param steps that the node has completed in that attempt */
  public void onProgress(NodeId node, int ofAttempt, int steps, boolean isLate, long nowMillis) {
    if (nowMillis - sinceMillis > step.mostMillis || !takesPart(node)) {
      return;
    }
    nodes.put(node, new Heard(ofAttempt == attempt ? steps : 0, nowMillis));
    if (ofAttempt == attempt && step == Step.HOLD && steps > step.ordinal()) {
      heldMillis.putIfAbsent(node, nowMillis - sinceMillis);
    }
    if (ofAttempt == attempt && isLate) {
      late.add(node);
    }
  }

  /** As {@link BackupHolds#onRoundTrip}. */
  public void onRoundTrip(NodeId node, long tookMillis) {
    holds.onRoundTrip(node.toString(), tookMillis);
  }

  public void onFailure(NodeId node, String why) {
    if (nodes.remove(node) != null) {
      failures.put(node, why);
      heldMillis.remove(node);
      late.remove(node);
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
    boolean pauses = step == Step.PREPARE && attempt > 0 && nowMillis - sinceMillis < holds.pauseMillis();
    if (step != Step.END && awaited().isEmpty() && !pauses) {
      step = following(nowMillis);
      sinceMillis = nowMillis;
    }
    return step;
  }

  private Step following(long nowMillis) {
    if (step == Step.PREPARE) {
      failuresBefore = failures.size();
    } else if (!late.isEmpty() && isRepeated()) {
      attempt++;
      heldMillis.clear();
      late.clear();
      nodes.replaceAll((node, heard) -> new Heard(0, nowMillis));
      return Step.PREPARE;
    }
    List.copyOf(late).forEach(node -> onFailure(node, "the nodes were not held within " + holds.millis() + " ms"));
    return nodes.isEmpty() ? Step.END : Step.values()[step.ordinal() + 1];
  }

  private boolean isRepeated() {
    if (holds.keepsFailing()) {
      leaveOutSlowNodes();
    }
    return failures.size() > failuresBefore
        || holds.onTooShort(heldMillis.values().stream().reduce(0L, Math::max));
  }

  /** All clients would wait for a node with a sick disk. */
  private void leaveOutSlowNodes() {
    var quick = new TreeSet<>(heldMillis.keySet());
    quick.removeIf(node -> heldMillis.get(node) > holds.millis() / 2);
    if (isEnough.test(quick)) {
      heldMillis.keySet().stream().filter(node -> !quick.contains(node)).toList().forEach(node -> onFailure(node,
          "writes would have waited " + heldMillis.get(node) + " ms for it, and the other copies are enough"));
    }
  }

  private List<NodeId> awaited() {
    return nodes.keySet().stream().filter(node -> step != Step.END && nodes.get(node).steps <= step.ordinal()).toList();
  }

  /** At the end, each other member has uploaded its copy. */
  public Map<NodeId, String> failures() {
    return Collections.unmodifiableMap(failures);
  }
}
