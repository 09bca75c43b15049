package dev.torc.verticles.gossip;

import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;

/**
 * Whether the node of a Vert.x instance reaches other nodes. Only a test in the same process pulls it, to make a
 * partition without a packet filter. The node then drops its datagrams, and closes each link that carries anything.
 */
public final class Cable implements Shareable {
  private volatile boolean isPulled;

  private Cable() {}

  public static Cable of(Vertx vertx) {
    return vertx.sharedData().<String, Cable>getLocalMap(Cable.class.getName()).computeIfAbsent("",
        first -> new Cable());
  }

  public void pull(boolean newIsPulled) {
    isPulled = newIsPulled;
  }

  public boolean isPulled() { return isPulled; }
}
