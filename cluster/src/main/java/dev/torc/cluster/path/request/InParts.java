package dev.torc.cluster.path.request;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.ReadSizes;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;

/**
 * Sends the requests of one command in parts, each when the one before it has ended. So a command with many keys
 * neither takes all places of the coordinator, nor has all its values on their way at once.
 */
public final class InParts {
  private static final int MOST_READS = 256;
  public static final int MAX_WRITES = 1_024;

  private final List<? extends Request> requests;
  private final BiConsumer<List<? extends Request>, ObjIntConsumer<Outcome>> sender;
  private final ReadSizes sizes;
  private final ObjIntConsumer<Outcome> each;
  private final Action end;
  private int sent;
  private int open;
  private boolean isSending;

  /**
   * @param sender starts the requests of one part
   * @param each gets each outcome with the place of its request. If it throws an exception, no further part is sent
   * @param end called after the last outcome
   */
  public InParts(List<? extends Request> requests,
      BiConsumer<List<? extends Request>, ObjIntConsumer<Outcome>> sender, ReadSizes sizes,
      ObjIntConsumer<Outcome> each, Action end) {
    this.requests = requests;
    this.sender = sender;
    this.sizes = sizes;
    this.each = each;
    this.end = end;
  }

  /** A refused request ends at once. If each part called the next one, many parts would need a deep stack. */
  public void send() {
    isSending = true;
    while (open == 0 && sent < requests.size()) {
      int from = sent;
      sent = endOfPart(from);
      open = sent - from;
      sender.accept(requests.subList(from, sent), (outcome, place) -> onOutcome(outcome, from + place));
    }
    isSending = false;
    if (open == 0) {
      end.run();
    }
  }

  private int endOfPart(int from) {
    if (!(requests.get(from) instanceof Request.Read)) {
      return Math.min(requests.size(), from + MAX_WRITES);
    }
    long bytes = 0;
    int to = from;
    while (to < requests.size() && to - from < MOST_READS && bytes <= sizes.mostOpenBytes()) {
      bytes += requests.get(to) instanceof Request.Read read ? sizes.expectedBytes(read.key().bytes()) : 0;
      to++;
    }
    return to;
  }

  private void onOutcome(Outcome outcome, int place) {
    if (outcome instanceof Outcome.Found found && requests.get(place) instanceof Request.Read read) {
      sizes.onFound(read, found);
    }
    each.accept(outcome, place);
    if (--open == 0 && !isSending) {
      send();
    }
  }
}
