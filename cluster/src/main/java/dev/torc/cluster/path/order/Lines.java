package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.protocol.resp.RespValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The lines of the connections of one event loop: one for a connection, and one for {@linkplain SlotOrder each slot} of
 * a cluster client. A line exists while it has commands.
 */
public final class Lines {
  record Owner(Caller connection, int slot) {}

  private final Map<Owner, Line> lines = new LinkedHashMap<>();
  private final Map<Caller, ReplyWindow> windows = new LinkedHashMap<>();
  private final Line.Sender sender;

  public Lines(KeyRequests requests, BlockedClients.Shared blocked, Admission admission) {
    this.sender = new Line.Sender(requests, requests.loop(), blocked, admission, this::drop);
  }

  private Line open(Owner owner) {
    if (owner.slot == ConnectionTerms.ALL_SLOTS) {
      return new Line(owner, sender, new ReplyWindow(sender.loop(), 1), false);
    }
    var window = windows.computeIfAbsent(owner.connection,
        first -> new ReplyWindow(sender.loop(), first.maxLargeReplies()));
    window.onLineAdded();
    return new Line(owner, sender, window, false);
  }

  private void drop(Owner owner, Line line) {
    if (lines.remove(owner, line) && owner.slot != ConnectionTerms.ALL_SLOTS
        && windows.get(owner.connection).onLineDropped()) {
      windows.remove(owner.connection);
    }
  }

  boolean isIdle(Caller connection, ConnectionTerms by) {
    return !lines.containsKey(new Owner(connection, by.slot()));
  }

  /**
   * Gives the current command its place behind the earlier ones of its connection.
   *
   * @param first its first step there
   */
  public void enter(Caller connection, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<Line.LineEntry> first) {
    sender.loop().scopes().scope().onLine();
    var owner = new Owner(connection, by.slot());
    // A request has one id. In a common line, each command with an id would wait for the commit of the one before.
    var line = by.requestId().isPresent()
        ? new Line(owner, sender, new ReplyWindow(sender.loop(), 1), true)
        : lines.computeIfAbsent(owner, this::open);
    var entry = line.add(by, reply);
    entry.resume(() -> first.accept(entry));
  }
}
