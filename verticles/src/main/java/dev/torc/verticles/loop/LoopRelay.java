package dev.torc.verticles.loop;

import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongConsumer;

/**
 * Carries messages between the coordinators of one node. A request goes to the event loop whose executor has its
 * anchor, and the outcome goes back. Such a message has a negative origin, which no connection has.
 */
public final class LoopRelay {
  private final AtomicReferenceArray<CoordinatorShell> loops;
  private final AtomicInteger joined = new AtomicInteger();
  private final ExecutorLoad load;
  private final LoopBacklog backlog;

  /** @param backlog counts the messages that wait */
  public LoopRelay(int loops, LoopBacklog backlog) {
    this.backlog = backlog;
    this.loops = new AtomicReferenceArray<>(loops);
    this.load = new ExecutorLoad(loops);
  }

  public ExecutorLoad load() {
    return load;
  }

  int size() {
    return loops.length();
  }

  /** Returns the number of the loop. */
  int join(CoordinatorShell shell) {
    int number = joined.getAndIncrement();
    loops.set(number, shell);
    return number;
  }

  /** A reply cannot be refused. So the executors begin no round while this holds. */
  boolean isBehind() {
    return backlog.isBehind();
  }

  static boolean isOfLoop(long origin) {
    return origin < 0;
  }

  void send(int from, PeerMessage message, LongConsumer undelivered) {
    if (message instanceof PeerMessage.Together together) {
      together.parts().forEach(part -> send(from, part, undelivered));
    } else if (message instanceof PeerMessage.Forward forward && forward.request() instanceof Request.Execute request) {
      var to = loops.get(request.anchor() % load.executors());
      if (to == null || backlog.isFull()) {
        undelivered.accept(forward.id());
      } else {
        to.onRelayed(-1 - from, message, backlog);
      }
    }
  }

  void answer(long origin, PeerMessage message) {
    loops.get((int) (-1 - origin)).onRelayed(origin, message, backlog);
  }
}
