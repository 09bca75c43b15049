package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Violations;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares reads of a collection with its writes, in real time. A write without an answer may take effect at any later
 * time. Writes that overlap may have happened in either order.
 */
final class CollectionJudge {
  private final List<CollectionOp> history;
  private final Violations violations;

  CollectionJudge(List<CollectionOp> history, Violations violations) {
    this.history = history.stream().filter(op -> !op.isRefused).toList();
    this.violations = violations;
  }

  void judge() {
    for (var read : history) {
      if (read.isAnswered()) {
        switch (read.kind) {
          case GET, LIST -> read.fields.forEach(field -> judge(read, field));
          case RANGE -> read.fields.forEach(field -> judgeRange(read, field));
          case COUNT -> judgeCount(read);
          case LOOK -> judgeKey(read);
          case PUT, REMOVE, DELETE, SET -> {
          }
        }
      }
    }
  }

  private void judge(CollectionOp read, int field) {
    var got = read.found.get(field);
    if (got == null) {
      check(read.isOtherType || !mustExist(read, field), "an acknowledged field is lost: " + field, read);
      return;
    }
    check(!mustBeAbsent(read, field), "a deleted field is back: " + field, read);
    var write = written(got);
    check(puts(field).noneMatch(later -> write.end < later.start && later.end < read.start
        && removals(field).noneMatch(removal -> overlaps(removal, later.start, later.end))),
        "hidden behind an older value: " + field, read);
  }

  /** A range is read in several pages. So an element that moves meanwhile may be missing. */
  private void judgeRange(CollectionOp read, int field) {
    var got = read.found.get(field);
    if (got != null) {
      judge(read, field);
      var write = written(got);
      check(history.stream().noneMatch(earlier -> earlier.kind == CollectionOp.Kind.RANGE && earlier.end < read.start
          && earlier.found.get(field) instanceof Integer seen && written(seen).start > write.end
          && removals(field).noneMatch(removal -> overlaps(removal, write.start, read.end))),
          "older than an earlier read: " + field, read);
      return;
    }
    var steady = puts(field).filter(put -> put.end < read.start && isIn(read, put)
        && puts(field).noneMatch(other -> other != put && overlaps(other, put.start, read.end))
        && removals(field).noneMatch(removal -> overlaps(removal, put.start, read.end)));
    check(steady.findFirst().isEmpty(), "an acknowledged member is lost: " + field, read);
  }

  private static boolean isIn(CollectionOp read, CollectionOp put) {
    return read.from <= put.score && put.score < read.to;
  }

  private void judgeCount(CollectionOp read) {
    long least = read.fields.stream().filter(field -> mustExist(read, field)).count();
    long most = read.fields.stream().filter(field -> !mustBeAbsent(read, field)).count();
    check(least <= read.count && read.count <= most,
        read.count + " instead of " + least + " to " + most + " members", read);
  }

  private void judgeKey(CollectionOp read) {
    if (read.string.isPresent()) {
      var set = written(read.string.get());
      check(whole().noneMatch(later -> set.end < later.start && later.end < read.start), "an older string is back",
          read);
      return;
    }
    check(sets().noneMatch(set -> set.end < read.start
        && whole().noneMatch(other -> other != set && overlaps(other, set.start, read.end))), "a string is lost", read);
    for (int field = 0; field < CollectionWorkload.FIELDS; field++) {
      check(read.isOtherType || !mustExist(read, field), "the key of a field is lost: " + field, read);
    }
  }

  /** An add was acknowledged before, and no deletion may have come after it. */
  private boolean mustExist(CollectionOp read, int field) {
    return puts(field).anyMatch(put -> put.end < read.start
        && removals(field).noneMatch(removal -> overlaps(removal, put.start, read.end)));
  }

  /** A deletion was acknowledged before, and no add may have come after it. */
  private boolean mustBeAbsent(CollectionOp read, int field) {
    return removals(field).anyMatch(removal -> removal.end < read.start
        && puts(field).noneMatch(put -> overlaps(put, removal.start, read.end)));
  }

  private static boolean overlaps(CollectionOp op, long from, long to) {
    return op.start <= to && op.end >= from;
  }

  private CollectionOp written(int number) {
    return history.stream().filter(op -> op.number == number).findFirst()
        .orElseThrow(() -> new IllegalStateException("write " + number + " was refused"));
  }

  private Stream<CollectionOp> puts(int field) {
    return history.stream().filter(op -> op.kind == CollectionOp.Kind.PUT && op.fields.contains(field));
  }

  /** What deletes the field: a deletion of it, or of the whole key. */
  private Stream<CollectionOp> removals(int field) {
    return Stream.concat(whole(),
        history.stream().filter(op -> op.kind == CollectionOp.Kind.REMOVE && op.fields.contains(field)));
  }

  private Stream<CollectionOp> sets() {
    return whole().filter(op -> op.kind == CollectionOp.Kind.SET);
  }

  private Stream<CollectionOp> whole() {
    return history.stream().filter(op -> op.kind == CollectionOp.Kind.SET || op.kind == CollectionOp.Kind.DELETE);
  }

  private void check(boolean holds, String what, CollectionOp read) {
    violations.check(holds, Invariant.ELEMENTS_ARE_AS_WRITTEN, () -> what + " in " + read);
  }
}
