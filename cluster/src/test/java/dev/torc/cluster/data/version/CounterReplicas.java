package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Three replicas of a counter. They count, set and delete at random, under clocks that differ, and exchange their
 * records. Each of them also knows which writes its record contains, so the right number is known.
 */
public final class CounterReplicas {
  private static final int REPLICAS = 3;
  private static final long NEVER = 0;

  /**
   * @param replaces whether it is a SET or DEL
   * @param number that is added or set; empty for a deletion
   * @param past the writes that it has seen
   */
  private record Write(Dot dot, boolean replaces, OptionalLong number, TreeSet<Integer> past) {}

  private final SplittableRandom random;
  private final List<Write> writes = new ArrayList<>();
  private final StoredRecord[] records = new StoredRecord[REPLICAS];
  private final List<TreeSet<Integer>> seen = new ArrayList<>();

  public CounterReplicas(long seed, int steps) {
    random = new SplittableRandom(seed);
    for (int i = 0; i < REPLICAS; i++) {
      records[i] = StoredRecord.EMPTY;
      seen.add(new TreeSet<>());
    }
    for (int i = 0; i < steps; i++) {
      step();
    }
  }

  private void step() {
    int at = random.nextInt(REPLICAS);
    switch (random.nextInt(10)) {
      case 0 -> replace(at, OptionalLong.empty(), Content.TOMBSTONE);
      case 1 -> {
        long start = random.nextLong(-50, 50);
        replace(at, OptionalLong.of(start), Content.of(Bytes.of("" + start)));
      }
      case 2, 3, 4 -> merge(at, random.nextInt(REPLICAS));
      default -> add(at, random.nextLong(-3, 10));
    }
  }

  private void add(int at, long by) {
    var dot = newDot(at);
    records[at] = records[at].replacedBy(records[at].counting(by, dot, NEVER), VersionVector.EMPTY, dot);
    wrote(at, new Write(dot, false, OptionalLong.of(by), new TreeSet<>(seen.get(at))));
  }

  private void replace(int at, OptionalLong start, Content content) {
    var dot = newDot(at);
    records[at] = records[at].update(Causality.BLIND, dot, content);
    wrote(at, new Write(dot, true, start, new TreeSet<>(seen.get(at))));
  }

  private void wrote(int at, Write write) {
    seen.get(at).add(writes.size());
    writes.add(write);
  }

  private Dot newDot(int at) {
    return new Dot(10 + at, records[at].version().greatestHlc() + 1 + random.nextInt(1 + 5 * at));
  }

  public void merge(int at, int from) {
    records[at] = records[at].merge(records[from]);
    seen.get(at).addAll(seen.get(from));
  }

  public StoredRecord record(int at) {
    return records[at];
  }

  /** The number that the replica shows; empty if there is none. */
  OptionalLong number(int at) {
    return number(records[at]);
  }

  static OptionalLong number(StoredRecord record) {
    var value = record.latestLive(NEVER);
    return value.isEmpty() ? OptionalLong.empty() : Decimal.parse(value.get().content().value());
  }

  /**
   * The number that follows from the writes which the replica has seen: the value of the latest replacement, and each
   * increment that no replacement has seen.
   */
  OptionalLong expected(int at) {
    var replacements = seen.get(at).stream().map(writes::get).filter(Write::replaces).toList();
    var start = replacements.stream().max(Comparator.comparing(Write::dot)).map(Write::number)
        .orElse(OptionalLong.empty());
    var counts = seen.get(at).stream().filter(it -> !writes.get(it).replaces
        && replacements.stream().noneMatch(replacement -> replacement.past.contains(it))).toList();
    return start.isEmpty() && counts.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(start.orElse(0) + counts.stream().mapToLong(it -> writes.get(it).number.orElseThrow()).sum());
  }
}
