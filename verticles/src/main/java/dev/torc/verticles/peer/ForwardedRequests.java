package dev.torc.verticles.peer;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.path.port.Action;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Lets the ordered requests of one link share a write while cores are short. The clients of a batch send again one by
 * one, and each write would wake the executor's node. The executor waits for all of them anyway.
 */
final class ForwardedRequests {
  /** From the first request on. It is well below the pause of the executor. */
  static final long MOST_NANOS = 2_000_000;

  private final BooleanSupplier lacksCores;
  private final UnaryOperator<Action> timer;
  private final Action write;

  /** The clients that have got an answer and have not sent again. */
  private int expected;
  /** Null while no request waits. */
  private Action cancelTimer;

  /**
   * @param timer runs an action after {@link #MOST_NANOS}. Its result cancels that
   * @param write sends all that is in the queue of the link
   */
  ForwardedRequests(BooleanSupplier lacksCores, UnaryOperator<Action> timer, Action write) {
    this.lacksCores = lacksCores;
    this.timer = timer;
    this.write = write;
  }

  void onReceived(PeerMessage message) {
    if (message instanceof PeerMessage.Together together) {
      together.parts().forEach(this::onReceived);
    } else if (message instanceof PeerMessage.Forwarded it && it.outcome() instanceof Outcome.Executed) {
      expected = lacksCores.getAsBoolean() ? expected + 1 : 0;
    }
  }

  /** The message has entered the queue of the link. */
  void onQueued(PeerMessage message) {
    boolean isOrdered = message instanceof PeerMessage.Forward it && it.request() instanceof Request.Execute;
    if (isOrdered && expected > 0) {
      expected--;
    }
    if (!isOrdered || expected == 0) {
      send();
    } else if (cancelTimer == null) {
      cancelTimer = timer.apply(this::onTimeout);
    }
  }

  /** The missing clients may have left. */
  private void onTimeout() {
    cancelTimer = null;
    expected /= 2;
    write.run();
  }

  private void send() {
    if (cancelTimer != null) {
      cancelTimer.run();
      cancelTimer = null;
    }
    write.run();
  }
}
