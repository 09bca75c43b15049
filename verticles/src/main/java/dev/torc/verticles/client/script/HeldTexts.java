package dev.torc.verticles.client.script;

import dev.torc.cluster.path.port.Action;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.NodeMemory;
import java.util.IdentityHashMap;

/**
 * The large texts that the calls of EVALSHA on one event loop hold. The cache may drop them meanwhile. Each copy counts
 * once, however many calls share it. The first one is not charged, so that any stored script can run.
 */
final class HeldTexts {
  private final NodeMemory memory;
  private final IdentityHashMap<Bytes, Copy> copies = new IdentityHashMap<>();

  private final class Copy {
    private final Reservation room = Reservation.forWork(memory);
    private int calls;
  }

  HeldTexts(NodeMemory memory) {
    this.memory = memory;
  }

  /** Returns the action that ends the hold. If the text does not fit, an exception ends the command. */
  Action hold(Bytes text) {
    if (text.size() <= ByteBudget.LARGE_BYTES) {
      return () -> {};
    }
    var copy = copies.containsKey(text) ? copies.get(text) : add(text);
    copy.calls++;
    return () -> {
      if (--copy.calls == 0) {
        copies.remove(text).room.close();
      }
    };
  }

  private Copy add(Bytes text) {
    var copy = new Copy();
    copy.room.charge(copies.isEmpty() ? 0 : text.size());
    copies.put(text, copy);
    return copy;
  }
}
