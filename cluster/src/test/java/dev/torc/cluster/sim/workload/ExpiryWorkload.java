package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import java.util.List;

/**
 * Clients that change the expiry of a key while the {@link StringClients} write and read it. The history of the key
 * checks each record: such a command supersedes no sibling, and is none itself.
 */
public final class ExpiryWorkload implements JudgedWorkload {
  private static final List<String> FORMS = List.of("PEXPIRE key0 %d", "GETEX key0 PX %d", "PEXPIRE key0 %d GT",
      "PERSIST key0", "EVAL call 1 key0 PEXPIRE key0 %d");

  private final SimCluster cluster;

  public ExpiryWorkload(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** The key belongs to the clients of strings. */
  @Override
  public List<Key> keys() {
    return List.of();
  }

  @Override
  public void go() {
    new SimClient(cluster, "expiry", 4, this::ask).next();
  }

  private void ask(SimClient client, int node) {
    var line = client.random.oneOf(FORMS).formatted(client.random.between(1, 3_000));
    cluster.clients().connect(node).send(List.of(line), replies -> client.next());
  }

  /** The history has checked each step. */
  @Override
  public void check() {}
}
