package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The event loops of one process. Each has a coordinator with its own clock and executor. Any loop accepts a client or
 * a link, and an answer returns to the loop that has asked. The first loop also runs the background tasks.
 */
final class SimLoops {
  private static final long FETCHED_BYTES = 64 << 20;
  private static final int RELAYS_FOR_CHANGE = 20;

  private final List<SimLoop> all;
  private final List<Coordinator> coordinators;
  private final RandomGenerator random;
  /** By the ids of messages and steps. Those of the first loop are left out. */
  private final Map<Long, SimLoop> askers = new HashMap<>();
  /** The loops that have accepted the links of peers, by their origins. */
  private final Map<Long, SimLoop> acceptors = new HashMap<>();
  private SimLoop ofClient;
  private int executors = 1;

  SimLoops(int count, IntFunction<SimLoop> loop, RandomGenerator random) {
    this.all = IntStream.range(0, count).mapToObj(loop).toList();
    this.coordinators = all.stream().map(SimLoop::coordinator).toList();
    this.random = random;
    this.ofClient = first();
    all.forEach(it -> it.coordinator().executor().share(it.number(), count, () -> executors, FETCHED_BYTES));
  }

  /** No load saturates a simulated executor. So the number of those in use changes at random. */
  SimLoop executorOf(int anchor) {
    if (random.nextInt(RELAYS_FOR_CHANGE) == 0) {
      executors = 1 + random.nextInt(all.size());
    }
    return all.get(anchor % executors);
  }

  List<SimLoop> all() {
    return all;
  }

  List<Coordinator> coordinators() {
    return coordinators;
  }

  SimLoop first() {
    return all.getFirst();
  }

  /** The loop of the next request, which also gets what its client has seen. */
  SimLoop ofNextClient() {
    return ofClient;
  }

  /** The next request is one of this connection. */
  void use(long line) {
    ofClient = of(line);
  }

  SimLoop of(long line) {
    return all.get(Math.floorMod(line, all.size()));
  }

  /** The writes of one connection stay on one loop. */
  SimLoop takeFor(Request request) {
    var taken = request instanceof Request.Write write && write.line() != Request.Write.NO_LINE
        ? all.get(Math.floorMod(write.line(), all.size()))
        : ofClient;
    ofClient = any();
    return taken;
  }

  private SimLoop any() {
    return all.get(random.nextInt(all.size()));
  }

  void onEffects(SimLoop of, List<Effect> effects) {
    for (var effect : of == first() ? List.<Effect>of() : effects) {
      if (effect instanceof Effect.Store store) {
        askers.put(store.ticket(), of);
      } else if (effect instanceof Effect.Send send) {
        SimNetwork.parts(send.message()).forEach(part -> askers.put(part.id(), of));
      }
    }
  }

  SimLoop asker(long id) {
    return askers.getOrDefault(id, first());
  }

  SimLoop acceptor(long origin) {
    return acceptors.computeIfAbsent(origin, unknown -> any());
  }
}
