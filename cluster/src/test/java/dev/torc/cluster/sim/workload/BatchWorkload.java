package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Commands on several keys. Each key is read or written separately and has its own outcome, but the coordinator
 * receives all requests at once.
 */
final class BatchWorkload {
  /** The part of all requests that are batches. */
  static final double PART = 0.1;

  private final SimCluster cluster;
  private final RandomStream random;
  private final List<Key> keys;

  BatchWorkload(SimCluster cluster, RandomStream random, List<Key> keys) {
    this.cluster = cluster;
    this.random = random;
    this.keys = keys;
  }

  /** @param then runs when the last request has ended, or the node has gone down */
  void run(int node, Runnable then) {
    int from = random.nextInt(keys.size());
    int count = (int) random.between(1, keys.size());
    boolean writes = random.happens(0.6);
    var level = random.happens(0.1) ? Level.ALL : Level.QUORUM;
    var requests = new ArrayList<Request>();
    var numbers = new long[count];
    for (int i = 0; i < count; i++) {
      var key = keys.get((from + i) % keys.size());
      numbers[i] = writes ? cluster.clients().nextWrite() : -1;
      requests.add(writes
          ? Asked.write(key, content(numbers[i]), level)
          : Asked.read(key, level));
    }
    cluster.clients().askAll(node, requests, numbers, last(count, then));
  }

  private Content content(long number) {
    return random.happens(0.2)
        ? WriteNumbers.tombstone(number)
        : Content.of(WriteNumbers.value(number, random.happens(0.1) ? SimConfig.LARGE_BYTES * 3 : 0));
  }

  private static BiConsumer<Request, Outcome> last(int count, Runnable then) {
    return new BiConsumer<>() {
      private int missing = count;

      @Override
      public void accept(Request request, Outcome outcome) {
        if (--missing == 0) {
          then.run();
        }
      }
    };
  }
}
