package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.WriteNumbers;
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
    new SimClient(cluster, "strong", 6, this::ask).next();
  }

  private void ask(SimClient client, int node) {
    var key = client.random.oneOf(keys);
    if (client.random.happens(0.4)) {
      cluster.clients().ask(node, Asked.read(key, Level.STRONG), -1, false, outcome -> {
        if (outcome instanceof Outcome.Found found) {
          contexts.put(key, Context.of(found.record().version()));
        }
        client.next();
      });
      return;
    }
    long number = cluster.clients().nextWrite();
    long expiry = client.random.happens(0.2)
        ? cluster.node(node).moment().wallMillis() + client.random.between(1, 3_000)
        : 0;
    var content = Content.of(WriteNumbers.value(number, 0), expiry);
    cluster.clients().ask(node, client.random.happens(0.3)
        ? new Request.Swap(key, contexts.getOrDefault(key, Context.NOTHING), content, false, ChosenLevels.MAJORITY)
        : Asked.write(key, content, Level.STRONG), number, false, outcome -> client.next());
  }
}
