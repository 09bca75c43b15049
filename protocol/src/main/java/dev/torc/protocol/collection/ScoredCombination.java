package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What ZUNION, ZINTER and ZDIFF make of several sorted sets.
 *
 * @param weights one factor for each set; empty for 1
 * @param aggregate of the scores that a member has in several sets. A difference keeps the scores of the first set
 */
public record ScoredCombination(SetOperation operation, List<Double> weights, Aggregate aggregate) {
  /** How scores are combined. */
  public enum Aggregate {
    SUM,
    MIN,
    MAX,
    /** The sum of the weights, whatever the scores are. */
    COUNT;

    double of(double a, double b) {
      return switch (this) {
        case SUM, COUNT -> numeric(a + b);
        case MIN -> b < a ? b : a;
        case MAX -> b > a ? b : a;
      };
    }
  }

  /** @param sets at least one. The result is sorted */
  public List<ScoredMember> of(List<List<ScoredMember>> sets) {
    var scores = new LinkedHashMap<Bytes, Double>();
    var members = operation.of(sets.stream().map(set -> set.stream().map(ScoredMember::member).toList()).toList());
    members.forEach(member -> scores.put(member, null));
    for (int set : order(sets)) {
      double weight = weights.isEmpty() ? 1 : weights.get(set);
      for (var member : sets.get(set)) {
        if (scores.containsKey(member.member())) {
          double score = aggregate == Aggregate.COUNT ? weight : weight * member.score();
          scores.put(member.member(), combined(scores.get(member.member()), score));
        }
      }
    }
    var result = new ArrayList<ScoredMember>(scores.size());
    scores.forEach((member, score) -> result.add(new ScoredMember(member, score)));
    result.sort(Comparator.naturalOrder());
    return result;
  }

  /**
   * As in Redis, only a union counts 0 times infinity as 0 in every set. In an intersection, such a score makes a sum
   * 0, and does not change a minimum or a maximum.
   *
   * @param held null for the first set
   */
  private double combined(Double held, double score) {
    return held == null ? numeric(score) : aggregate.of(held, operation == SetOperation.UNION ? numeric(score) : score);
  }

  /** Redis adds the scores of the smallest set first. Another order would round sums differently. */
  private List<Integer> order(List<List<ScoredMember>> sets) {
    return operation == SetOperation.DIFFERENCE
        ? List.of(0)
        : IntStream.range(0, sets.size()).boxed().sorted(Comparator.comparingInt(set -> sets.get(set).size())).toList();
  }

  /** 0 times infinity, and the sum of both infinities, count as 0. */
  private static double numeric(double score) {
    return Double.isNaN(score) ? 0 : score;
  }
}
