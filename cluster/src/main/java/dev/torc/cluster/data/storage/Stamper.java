package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;

/** What gives a write its dot: a replica's store, or a node that has borrowed an actor from one. */
public interface Stamper {

  /** The actor for writes of the slot. A store creates it when it is first used. */
  long actor(int slot);

  HybridClock clock();

  Moment now();
}
