package dev.torc.cluster.sim.oneserver;

import java.util.Collections;

/** The port of a connection. It decides which of its commands take effect in the order in which they were sent. */
public enum Port {
  /** All commands, as on one server. */
  CLIENT,
  /** The commands that share a slot, as in Redis Cluster. */
  CLUSTER;

  boolean keepsOrder(Exchange one, Exchange other) {
    return this == CLIENT || !Collections.disjoint(one.slots(), other.slots());
  }
}
