package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.order.BlockedClients;
import java.util.function.Function;

/** Lets any thread use the blocked clients of a node. */
public final class BlockedClientsLock implements BlockedClients.Shared {
  private final BlockedClients clients = new BlockedClients();
  private volatile boolean isAwaited;

  @Override
  public boolean isAwaited() { return isAwaited; }

  @Override
  public synchronized <T> T ask(Function<BlockedClients, T> use) {
    var result = use.apply(clients);
    isAwaited = clients.isAwaited();
    return result;
  }
}
