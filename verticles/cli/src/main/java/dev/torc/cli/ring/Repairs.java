package dev.torc.cli.ring;

import dev.torc.verticles.client.command.Warnings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * The repairs that the nodes of a cluster have still to do. Each node knows only its own, so every node that the first
 * one sees up is asked.
 *
 * @param views the views of the nodes that answered
 * @param silent the names and addresses of the nodes that did not answer
 */
public record Repairs(List<RingView> views, List<String> silent) {
  /** Comparisons may be late while there is much to repair. A delay of more intervals than this is reported. */
  private static final int LATE_INTERVALS = 6;

  /**
   * The last comparison of two nodes.
   *
   * @param seconds the time since that comparison; if there was none, the time for which both nodes are up
   */
  private record Pair(boolean isCompared, long seconds, long divergentKeys, boolean isLate) {
    private String line(String names) {
      if (divergentKeys > 0) {
        return names + " differed in " + count(divergentKeys, "key") + " " + RingTable.age(seconds) + " ago.";
      }
      return isCompared
          ? names + " have not compared their records for " + RingTable.age(seconds) + "."
          : names + " have never compared their records, though both are up for " + RingTable.age(seconds) + ".";
    }

    private boolean isAsItShouldBe() { return divergentKeys == 0 && !isLate; }

    private Pair or(Pair other) {
      return isCompared == other.isCompared ? seconds <= other.seconds ? this : other : isCompared ? this : other;
    }
  }

  /** Asks all other nodes at once. */
  public static Repairs ask(RingView first, Login login) {
    var views = new ArrayList<>(List.of(first));
    var silent = new ArrayList<String>();
    var asked = new LinkedHashMap<RingView.Member, Future<RingView>>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var node : first.othersUp()) {
        asked.put(node, threads.submit(() -> node.query(NodeQuery.SURVEY_MILLIS, login).ask()));
      }
    }
    asked.forEach((node, answer) -> {
      if (answer.state() == Future.State.SUCCESS) {
        views.add(answer.resultNow());
      } else {
        silent.add(node.name() + " (" + node.address() + ")");
      }
    });
    return new Repairs(views, silent);
  }

  /** The warnings of the first node, and those that only another node knows. */
  public List<String> warnings() {
    return Warnings.joined(views.getFirst().name(),
        views.stream().collect(Collectors.toMap(RingView::name, RingView::warnings, (first, again) -> first)));
  }

  /** One line for each repair that is still to do; none if all replicas are complete. */
  public List<String> lines() {
    var lines = new ArrayList<String>();
    for (var view : views) {
      if (!view.catchingUp().equals("no")) {
        lines.add(view.name() + " is catching up: " + view.catchingUp() + ".");
      }
    }
    for (var view : views) {
      for (var node : view.nodes()) {
        if (node.hints() > 0) {
          lines.add(view.name() + " keeps " + count(node.hints(), "record") + " for " + node.name() + ".");
        }
      }
    }
    pairs().forEach((names, pair) -> {
      if (!pair.isAsItShouldBe()) {
        lines.add(pair.line(names));
      }
    });
    silent.forEach(node -> lines.add(node + " does not answer, so its repairs are not shown."));
    return lines;
  }

  /** The pairs by name. Each pair compares twice in an interval, once from each side. The later comparison counts. */
  private TreeMap<String, Pair> pairs() {
    var pairs = new TreeMap<String, Pair>();
    for (var view : views) {
      for (var peer : view.othersUp()) {
        if (peer.isApart()) {
          continue;
        }
        var names = view.name().compareTo(peer.name()) < 0
            ? view.name() + " and " + peer.name()
            : peer.name() + " and " + view.name();
        pairs.merge(names, pair(view, peer), Pair::or);
      }
    }
    return pairs;
  }

  private static Pair pair(RingView view, RingView.Member peer) {
    boolean isCompared = peer.comparedSeconds() >= 0;
    long seconds = isCompared ? peer.comparedSeconds() : Math.min(view.uptimeSeconds(), peer.uptimeSeconds());
    return new Pair(isCompared, seconds, peer.divergentKeys(), seconds > LATE_INTERVALS * view.intervalSeconds());
  }

  private static String count(long count, String what) {
    return count + " " + what + (count == 1 ? "" : "s");
  }
}
