package dev.torc.verticles.client.script;

import dev.torc.cluster.path.port.Action;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.loop.ByteBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The texts that the calls of EVALSHA and FCALL on one event loop hold. Meanwhile the cache may drop a script, and a
 * client may replace a library. All calls of one text share one copy.
 */
final class HeldTexts {
  /** So usual calls also run while other commands take the whole budget. */
  static final int FREE_BYTES = 10 << 20;
  /** The words of a call count about as much in the budgets of its connection. */
  private static final int MIN_COUNTED_BYTES = 1 << 10;

  private final ByteBudget budget;
  private final ByteBudget.Share share;
  private final Map<String, Copy> copies = new HashMap<>();
  private long bytes;

  private static final class Copy {
    private final Bytes text;
    private int calls;

    Copy(Bytes text) {
      this.text = text;
    }
  }

  HeldTexts(ByteBudget budget) {
    this.budget = budget;
    this.share = budget.share(() -> {});
  }

  /**
   * Returns the copy that the call may keep. If the text does not fit, an exception ends the command.
   *
   * @param atEnd gets the action that ends the hold
   */
  Bytes hold(String sha1, Bytes text, Consumer<Action> atEnd) {
    if (text.size() < MIN_COUNTED_BYTES) {
      return text;
    }
    var copy = copies.computeIfAbsent(sha1, absent -> charged(text));
    copy.calls++;
    atEnd.accept(() -> {
      if (--copy.calls == 0) {
        drop(sha1);
      }
    });
    return copy.text;
  }

  /** The first text is not charged, so that any stored code can run. */
  private Copy charged(Bytes text) {
    long excess = bytes + text.size() - FREE_BYTES;
    if (bytes > 0 && excess > 0 && !share.raiseWithin(excess, budget.limitBytes())) {
      throw new NoRoomException(
          ErrorCode.BUSY.text("the code of waiting calls finds no room in client.reply-limit, try again later"));
    }
    bytes += text.size();
    return new Copy(text);
  }

  private void drop(String sha1) {
    boolean wasCharged = bytes > FREE_BYTES;
    bytes -= copies.remove(sha1).text.size();
    if (wasCharged) {
      share.become(Math.max(0, bytes - FREE_BYTES));
    }
  }
}
