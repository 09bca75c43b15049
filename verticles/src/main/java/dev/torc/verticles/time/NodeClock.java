package dev.torc.verticles.time;

import dev.torc.cluster.data.time.ConfirmedTime;
import dev.torc.cluster.data.time.Moment;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;

/** The {@link ConfirmedTime} of the node of a Vert.x instance. Gossip sets it, and any thread reads it. */
public final class NodeClock implements Shareable {

  private volatile ConfirmedTime time = ConfirmedTime.NONE;

  public static NodeClock of(Vertx vertx) {
    return vertx.sharedData().<String, NodeClock>getLocalMap(NodeClock.class.getName()).computeIfAbsent("",
        first -> new NodeClock());
  }

  public void follow(ConfirmedTime confirmed) {
    time = confirmed;
  }

  public Moment now() {
    return time.at(SystemClock.nanos() / 1_000_000, SystemClock.wallMillis());
  }

  /** As {@link #now}, but within one millisecond of steady time the wall clock is read only once. */
  public Moment after(Moment last) {
    long steadyMillis = SystemClock.nanos() / 1_000_000;
    return steadyMillis == last.steadyMillis() ? last : time.at(steadyMillis, SystemClock.wallMillis());
  }

  public long wallMicros() {
    long micros = SystemClock.wallMicros();
    return time.at(SystemClock.nanos() / 1_000_000, micros / 1_000).wallMillis() * 1_000 + micros % 1_000;
  }
}
