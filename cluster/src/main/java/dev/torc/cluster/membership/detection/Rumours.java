package dev.torc.cluster.membership.detection;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Recent changes, each with the number of times that it was passed on. The change that was passed on least often goes
 * first; ties are broken at random. Each is dropped after a multiple of log2(n) times. By then almost surely all n
 * members have it (Das, Gupta, Motivala, "SWIM", 2002, section 4.1).
 */
public final class Rumours<T> {
  private final int transmissions;
  private final TreeMap<T, Progress> sent;
  private final RandomGenerator random;
  private long round;

  private record Progress(int times, long firstRound) {}

  /** @param transmissions how often each is passed on, as a multiple of log2(n) */
  public Rumours(int transmissions, Comparator<T> order, RandomGenerator random) {
    this.transmissions = transmissions;
    this.sent = new TreeMap<>(order);
    this.random = random;
  }

  /** Adds a change. If it is there already, it counts as new. */
  public void add(T rumour) {
    sent.put(rumour, new Progress(0, round));
  }

  public void drop(T rumour) {
    sent.remove(rumour);
  }

  public List<T> leastSentFirst() {
    if (sent.isEmpty()) {
      return List.of();
    }
    var order = new ArrayList<>(sent.entrySet());
    Collections.shuffle(order, random);
    order.sort(Comparator.comparingInt(entry -> entry.getValue().times));
    return order.stream().map(Map.Entry::getKey).toList();
  }

  /**
   * Counts members that have the change: this node passed it on to them, or received it from them.
   *
   * @param members how many members there are in all
   */
  public void onSent(T rumour, int times, int members) {
    int limit = transmissions * (Integer.SIZE - Integer.numberOfLeadingZeros(members));
    sent.computeIfPresent(rumour,
        (id, before) -> before.times + times >= limit ? null : new Progress(before.times + times, before.firstRound));
  }

  /** Ends a round of gossip. Drops the changes that have had so many rounds, however seldom they were passed on. */
  void onRound(int mostRounds) {
    round++;
    sent.values().removeIf(progress -> round - progress.firstRound >= mostRounds);
  }
}
