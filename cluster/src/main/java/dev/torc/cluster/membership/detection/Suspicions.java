package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Suspicion;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The votes that stand, by suspect. All votes against one suspect name the same last heartbeat, and each observer has
 * one. They are confirmed when enough of them have stood together for long enough. In that time the suspect can hear of
 * them and refute them with a later heartbeat.
 */
final class Suspicions {
  private static final long NOT_ENOUGH = Long.MIN_VALUE;
  /** One more than are needed. Each vote goes to all members, so more of them would only cost traffic. */
  private static final int MOST_VOTES = 3;

  private static final class Case {
    private final TreeMap<NodeId, Suspicion> votes = new TreeMap<>();
    private long enoughSinceMillis = NOT_ENOUGH;
  }

  private final TreeMap<NodeId, Case> cases = new TreeMap<>();

  /** Returns false if the observer has voted already, or if there are enough votes. */
  boolean add(Suspicion vote) {
    var votes = cases.computeIfAbsent(vote.suspect(), suspect -> new Case()).votes;
    return votes.size() < MOST_VOTES && votes.putIfAbsent(vote.observer(), vote) == null;
  }

  boolean isFull(NodeId suspect) {
    Case open = cases.get(suspect);
    return open != null && open.votes.size() == MOST_VOTES;
  }

  /** Returns the votes that were dropped. */
  List<Suspicion> drop(NodeId suspect) {
    Case closed = cases.isEmpty() ? null : cases.remove(suspect);
    return closed == null ? List.of() : List.copyOf(closed.votes.values());
  }

  boolean isSuspectedBy(NodeId observer, NodeId suspect) {
    Case open = cases.get(suspect);
    return open != null && open.votes.containsKey(observer);
  }

  /** The members that vote against the suspect, by id. */
  List<NodeId> observers(NodeId suspect) {
    Case open = cases.get(suspect);
    return open == null ? List.of() : List.copyOf(open.votes.keySet());
  }

  /**
   * The suspects with enough votes for at least {@code standMillis}.
   *
   * @param needed how many votes are enough against a suspect
   */
  List<NodeId> confirmed(long nowMillis, int standMillis, ToIntFunction<NodeId> needed) {
    if (cases.isEmpty()) {
      return List.of();
    }
    var confirmed = new ArrayList<NodeId>();
    cases.forEach((suspect, open) -> {
      if (open.votes.size() < needed.applyAsInt(suspect)) {
        open.enoughSinceMillis = NOT_ENOUGH;
      } else if (open.enoughSinceMillis == NOT_ENOUGH) {
        open.enoughSinceMillis = nowMillis;
      } else if (nowMillis - open.enoughSinceMillis >= standMillis) {
        confirmed.add(suspect);
      }
    });
    return confirmed;
  }

  List<Suspicion> all() {
    var all = new ArrayList<Suspicion>();
    cases.values().forEach(open -> all.addAll(open.votes.values()));
    return all;
  }
}
