package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import java.util.BitSet;
import java.util.function.Consumer;

/** A request of a client, from its start to its answer. */
final class Operation {
  final long id;
  final int node;
  final Request request;
  /** The number of the write, or -1 if there is none. */
  final long write;
  final boolean isForged;
  final long startedAt;
  /** The place of the start in the order of all starts and answers. */
  long begun;
  /** How many replicas a sloppy quorum had at the start. Fewer are enough if nodes left meanwhile. */
  int sloppyQuorum;
  /** Whether there were no faults at the start. */
  final boolean startedWell;
  /** Receives the outcome, or null if the node went down first. */
  final Consumer<Outcome> then;
  /**
   * The writes that had been acknowledged, or read, before the start, and that this operation must see because of its
   * level.
   */
  BitSet acknowledged = new BitSet();
  BitSet read = new BitSet();
  /** Whether it is a read of less than a majority, which may ask a former owner that could not learn of the move. */
  boolean mayAskFormerOwner;
  boolean isOver;

  Operation(long id, int node, Request request, long write, boolean isForged, long startedAt,
      boolean startedWell, Consumer<Outcome> then) {
    this.id = id;
    this.node = node;
    this.request = request;
    this.write = write;
    this.isForged = isForged;
    this.startedAt = startedAt;
    this.startedWell = startedWell;
    this.then = then;
  }
}
