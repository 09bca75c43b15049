package dev.torc.cluster.sim.workload;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Asked;
import dev.torc.cluster.message.ChosenLevels;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Clients that read, write and swap records at the level {@code STRONG}, while others write the same keys plainly. The
 * histories of the keys check the answers.
 */
public final class StrongWorkload {
  private final SimCluster cluster;
  private final List<Key> keys;
  private final Map<Key, Context> contexts = new TreeMap<>();

  public StrongWorkload(SimCluster cluster, List<Key> keys) {
    this.cluster = cluster;
    this.keys = keys;
  }

  /** Starts one more client. */
  public void go() {
    var kernel = cluster.kernel();
    if (kernel.now() < cluster.config().activeMillis()) {
      kernel.after(kernel.between(0, 6L * cluster.config().thinkMillis()), () -> {
        int node = (int) kernel.between(0, cluster.nodes().size() - 1);
        if (cluster.node(node).isUp()) {
          ask(node, keys.get((int) kernel.between(0, keys.size() - 1)));
        } else {
          go();
        }
      });
    }
  }

  private void ask(int node, Key key) {
    var kernel = cluster.kernel();
    if (kernel.happens(0.4)) {
      cluster.clients().ask(node, Asked.read(key, Level.STRONG), -1, false, outcome -> {
        if (outcome instanceof Outcome.Found found) {
          contexts.put(key, Context.of(found.record().version()));
        }
        go();
      });
      return;
    }
    long number = cluster.clients().nextWrite();
    long expiry = kernel.happens(0.2) ? cluster.node(node).moment().wallMillis() + kernel.between(1, 3_000) : 0;
    var content = Content.of(WriteNumbers.value(number, 0), expiry);
    cluster.clients().ask(node, kernel.happens(0.3)
        ? new Request.Swap(key, contexts.getOrDefault(key, Context.NOTHING), content, false, ChosenLevels.MAJORITY)
        : Asked.write(key, content, Level.STRONG), number, false, outcome -> go());
  }
}
