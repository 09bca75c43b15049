package dev.torc.verticles.loop;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** What waits for the outcome of each open request of an event loop. The numbers of requests are used again. */
final class OpenRequests {
  /** The next step of a command, which takes the outcome. */
  static final class Waiter implements Action {
    private final CommandScope scope = Scopes.current();
    private final Consumer<Outcome> next;
    private Outcome outcome;

    private Waiter(Consumer<Outcome> next) {
      this.next = next;
    }

    /** Only the first outcome counts. */
    void answer(Outcome first) {
      if (outcome == null) {
        outcome = first;
        scope.resume(this);
      }
    }

    @Override
    public void run() {
      next.accept(outcome);
    }
  }

  private final List<Waiter> waiters = new ArrayList<>();
  private int[] freePlaces = new int[64];
  private int free;

  /** Returns the number of a new request of the current command. */
  int open(Consumer<Outcome> next) {
    if (free == 0) {
      waiters.add(new Waiter(next));
      return waiters.size() - 1;
    }
    int place = freePlaces[--free];
    waiters.set(place, new Waiter(next));
    return place;
  }

  void end(int place, Outcome outcome) {
    var waiter = waiters.set(place, null);
    if (free == freePlaces.length) {
      freePlaces = Arrays.copyOf(freePlaces, free * 2);
    }
    freePlaces[free++] = place;
    waiter.answer(outcome);
  }

  void onSpent(Spent spent, long place) {
    var waiter = waiters.get((int) place);
    if (waiter != null) {
      waiter.scope.onSpent(spent);
    }
  }

  void onWait(long place) {
    var waiter = waiters.get((int) place);
    if (waiter != null) {
      waiter.scope.onWait();
    }
  }

  List<Waiter> all() {
    return waiters.stream().filter(Objects::nonNull).toList();
  }
}
