package dev.torc.cluster.sim;

import dev.torc.cluster.sim.cluster.SimNode;
import java.util.stream.IntStream;

/** A fault of one node that never ends. */
enum Sickness {
  DEAD,
  FULL_DISK,
  FAILING_DISK,
  SLOW_DISK,
  HUNG_DISK,
  /** The process runs for a fifth of the time. */
  STALLING,
  /** It receives messages, and its own ones are lost. */
  MUTE,
  CUT_FROM_ONE_PEER,
  CRASH_LOOP;

  void begin(SimNode node) {
    var cluster = node.cluster();
    var kernel = cluster.kernel();
    int nodes = cluster.nodes().size();
    kernel.trace(() -> "FAULT for good " + this + " " + node.index());
    switch (this) {
      case DEAD -> node.stop(false);
      case FULL_DISK -> node.disk().fill();
      case FAILING_DISK -> node.disk().fail(true);
      case SLOW_DISK -> node.disk().take(100);
      case HUNG_DISK -> node.disk().take(Integer.MAX_VALUE);
      case STALLING -> kernel.every(100, () -> {
        node.pause();
        kernel.after(80, node::resume);
      });
      case MUTE -> IntStream.range(0, nodes).forEach(peer -> cluster.network().cut(node.index(), peer));
      case CUT_FROM_ONE_PEER -> {
        cluster.network().cut(node.index(), (node.index() + 1) % nodes);
        cluster.network().cut((node.index() + 1) % nodes, node.index());
      }
      case CRASH_LOOP -> kernel.every(1_500, () -> {
        node.stop(false);
        kernel.after(700, node::start);
      });
    }
  }
}
