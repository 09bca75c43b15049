package dev.torc.compat.history;

import dev.torc.cluster.data.version.Dot;
import dev.torc.compat.history.KeyEvent.Read;
import dev.torc.compat.history.KeyEvent.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks the promises of ordinary reads and writes for one key, from the calls of clients and the final copies of the
 * replicas. Unlike linearizability, this needs no search. A dot names each acknowledged write, and its context says
 * what the write superseded.
 *
 * <p>
 * These are the promises:
 *
 * <ul>
 * <li>An acknowledged write is among the siblings, or a write that had seen it has superseded it.
 * <li>A superseded or deleted value does not return.
 * <li>A read sees each earlier write, and each value of an earlier read, if the two levels share a replica.
 * <li>In the end all replicas hold the same.
 * </ul>
 *
 * <p>
 * The complication is writes without an acknowledgement. If such a write took effect, it superseded what its context
 * covers. Without a context, it superseded what its coordinator held, which is unknown. It explains a missing value
 * only if it is still present, with a later dot. If another write has superseded it, that write has also seen the
 * missing value, because replicas exchange whole records. Then that other write alone is the explanation.
 */
public final class VersionedKeyHistory {
  private final String key;
  private final List<Write> writes;
  private final List<Read> reads;
  private final Map<Dot, Write> byDot = new TreeMap<>();
  private final Predicate<Write> mayBeLost;
  private final List<String> violations = new ArrayList<>();

  /** @param mayBeLost whether all nodes that acknowledged a write may have lost it from their disks */
  public VersionedKeyHistory(String key, List<KeyEvent> events, Predicate<Write> mayBeLost) {
    this.key = key;
    this.writes = events.stream().filter(Write.class::isInstance).map(Write.class::cast).toList();
    this.reads = events.stream().filter(Read.class::isInstance).map(Read.class::cast).toList();
    this.mayBeLost = mayBeLost;
  }

  /**
   * The violations, one a line.
   *
   * @param copies what each replica holds after the last call
   */
  public List<String> violations(List<KeyCopy> copies) {
    violations.clear();
    nameWrites();
    reads.forEach(this::judge);
    copies.forEach(this::judge);
    copies.stream().filter(copy -> !copy.isSameAs(copies.getFirst()))
        .forEach(copy -> violate("replicas differ", copies.getFirst() + " and " + copy));
    return List.copyOf(violations);
  }

  private void violate(String law, Object proof) {
    violations.add(key + ": " + law + ": " + proof);
  }

  private void nameWrites() {
    writes.stream().filter(Write::isAcknowledged).forEach(write -> {
      var other = byDot.put(write.dot(), write);
      if (other != null && other != write) {
        violate("one dot names two writes", other + " and " + write);
      }
    });
  }

  private boolean wasWritten(String value) {
    return writes.stream().anyMatch(write -> write.value().equals(Optional.of(value)));
  }

  private void judge(Read read) {
    read.siblings().stream().flatMap(Optional::stream).filter(value -> !wasWritten(value))
        .forEach(value -> violate("it was never written", read));
    for (var write : byDot.values()) {
      if (read.seen().covers(write.dot())) {
        judge(read, write);
      } else if (read.level().meets(write.level()) && write.returned() < read.invoked()
          && !(write.level() == LevelGuarantee.ONE && mayBeLost.test(write))) {
        violate("a read has not seen what it must meet", write + " by " + read);
      }
    }
    reads.stream()
        .filter(earlier -> earlier.returned() < read.invoked() && earlier.level().repairs()
            && earlier.level().meets(read.level()) && !earlier.seen().isCoveredBy(read.seen().version()))
        .forEach(earlier -> violate("a read went back in time", read + " after " + earlier));
  }

  /** The read has seen the write. So it must show the write, unless it has seen another write that superseded it. */
  private void judge(Read read, Write write) {
    if (write.value().isEmpty()) {
      return;
    }
    var later = byDot.values().stream().filter(other -> read.seen().covers(other.dot())).toList();
    if (read.shows(write.value())) {
      later.stream().filter(other -> other.hasReplaced(write.dot())).forEach(
          other -> violate("what was superseded returned", write + ", superseded by " + other + ", in " + read));
    } else if (later.stream().noneMatch(other -> other.supersedes(write.dot()))
        && !mayHaveBeenSuperseded(write, read)) {
      var shown = writes.stream().filter(other -> read.siblings().contains(other.value())).toList();
      violate("a sibling is missing", write + " in " + read + ", which shows " + shown);
    }
  }

  /** Whether the read shows a write that may have superseded this one, and whose dot no answer has named. */
  private boolean mayHaveBeenSuperseded(Write write, Read read) {
    return writes.stream().filter(other -> other.invoked() <= read.returned())
        .filter(other -> !other.isAcknowledged() && (other.given().isEmpty() || other.supersedes(write.dot())))
        .anyMatch(other -> read.shows(other.value()));
  }

  private void judge(KeyCopy copy) {
    copy.siblings().forEach((dot, value) -> {
      var write = byDot.get(dot);
      if (write != null && !write.value().equals(value)) {
        violate("another value than was written", write + " is " + value + " in " + copy);
      }
      if (value.isPresent() && !wasWritten(value.get())) {
        violate("it was never written", value.get() + " in " + copy);
      }
      byDot.values().stream().filter(other -> copy.version().covers(other.dot()) && other.hasReplaced(dot))
          .forEach(other -> violate("what was superseded returned", dot + ", superseded by " + other + ", in " + copy));
    });
    byDot.values().stream().filter(write -> !copy.siblings().containsKey(write.dot()) && !mayBeLost.test(write))
        .filter(write -> !isExplained(write, copy))
        .forEach(write -> violate("an acknowledged write is lost", write + " in " + copy));
  }

  private boolean isExplained(Write write, KeyCopy copy) {
    boolean superseded = byDot.values().stream()
        .anyMatch(other -> copy.version().covers(other.dot()) && other.supersedes(write.dot()));
    return superseded || copy.version().covers(write.dot()) && writes.stream()
        .filter(other -> !other.isAcknowledged()).anyMatch(other -> mayHaveBeenSuperseded(write, other, copy));
  }

  private boolean mayHaveBeenSuperseded(Write write, Write unknown, KeyCopy copy) {
    boolean couldSupersede = unknown.given().isEmpty() || unknown.supersedes(write.dot());
    return couldSupersede && copy.siblings().entrySet().stream()
        .anyMatch(sibling -> !byDot.containsKey(sibling.getKey()) && sibling.getValue().equals(unknown.value())
            && sibling.getKey().compareTo(write.dot()) > 0);
  }
}
