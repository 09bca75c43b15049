package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** An operation on the key of {@link CollectionWorkload}, with its answer. The number of a write is its value. */
final class CollectionOp {
  static final long NEVER = Long.MAX_VALUE;

  enum Kind {
    PUT,
    REMOVE,
    DELETE,
    SET,
    GET,
    LIST,
    /** Reads the key itself, as GET and EXISTS do. */
    LOOK,
    /** Reads the elements with some scores, in their order. */
    RANGE,
    COUNT
  }

  final int number;
  final Kind kind;
  final List<Integer> fields;
  final long start;
  /** {@link #NEVER} without an answer, and if the answer is that the operation may still take effect. */
  long end = NEVER;
  /** Whether it was refused, so that it has no effect. */
  boolean isRefused;
  /** What a read has found: the numbers of the writes, by field. */
  final TreeMap<Integer, Integer> found = new TreeMap<>();
  /** The write of the string that a read has found. */
  Optional<Integer> string = Optional.empty();
  /** Of a member that is added to a sorted set. */
  double score;
  /** What a count has returned. */
  long count;
  /** The scores from which and up to which a range was read. */
  double from = Double.NEGATIVE_INFINITY;
  double to = Double.POSITIVE_INFINITY;
  /** Whether a read of the key has found a hash, or a read of fields has found a string. */
  boolean isOtherType;

  CollectionOp(int number, Kind kind, List<Integer> fields, long start) {
    this.number = number;
    this.kind = kind;
    this.fields = fields;
    this.start = start;
  }

  boolean isAnswered() { return end != NEVER; }

  /** @param result gets the reply, if the command has run */
  void send(SimCluster cluster, int node, String line, Consumer<SimReply> result, Runnable then) {
    cluster.clients().connect(node).at(Level.QUORUM).send(line, reply -> {
      isRefused = reply.isRefused();
      if (reply.isResult()) {
        end = cluster.kernel().now();
        isOtherType = reply.isWrongType();
        result.accept(reply);
      }
      then.run();
    });
  }

  @Override
  public String toString() {
    return kind + "#" + number + fields + " [" + start + ", " + (end == NEVER ? "?" : end) + "]"
        + (isRefused ? " refused" : "") + (found.isEmpty() ? "" : " " + found)
        + string.map(it -> " '" + it + "'").orElse("")
        + (isOtherType ? " other type" : "");
  }
}
