package dev.torc.cluster.path;

import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.request.InParts;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.Command;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Takes the commands of one connection through the {@link Admission}, in their order. While one waits, the connection
 * reads no further command. Ordered commands are admitted later, when their line sends them.
 */
public final class Entrance {

  /** A command whose turn among those of its connection has come. */
  public interface Entrant {
    /** The command starts. It must end the ticket with its reply. */
    void onAdmitted(Admission.Ticket ticket);
  }

  private record Waiting(int requests, long bytes, Entrant entrant) {}

  private final Admission admission;
  private final Action onOpen;
  private final Action turn = this::onTurn;
  private final Deque<Waiting> waiting = new ArrayDeque<>(0);

  /** @param onOpen called when no command waits any more */
  public Entrance(Admission admission, Action onOpen) {
    this.admission = admission;
    this.onOpen = onOpen;
  }

  /** Whether the command must {@link #enter}. */
  public static boolean concerns(Command command, CommandPath path) {
    return path instanceof CommandPath.Plain
        || (!(path instanceof CommandPath.Ordered) && command.access() != Access.NONE && !command.keys().isEmpty());
  }

  /** @param bytes of its arguments, and of the values that it is known to read */
  public void enter(int keys, long bytes, Entrant entrant) {
    int requests = Math.clamp(keys, 1, InParts.MAX_WRITES);
    var ticket = waiting.isEmpty() ? admission.admit(Admission.Kind.PLAIN, requests, bytes, turn) : null;
    if (ticket == null) {
      waiting.add(new Waiting(requests, bytes, entrant));
    } else {
      entrant.onAdmitted(ticket);
    }
  }

  public boolean isOpen() { return waiting.isEmpty(); }

  private void onTurn() {
    while (!waiting.isEmpty()) {
      var ticket = admission.admit(Admission.Kind.PLAIN, waiting.peek().requests, waiting.peek().bytes, turn);
      if (ticket == null) {
        return;
      }
      waiting.poll().entrant.onAdmitted(ticket);
    }
    onOpen.run();
  }
}
