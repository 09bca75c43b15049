package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.protocol.resp.RespValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The lines of the connections of one event loop. A line exists while it has commands. */
public final class Lines {
  private final Map<Caller, Line> lines = new LinkedHashMap<>();
  private final Line.Sender sender;

  public Lines(KeyRequests requests, BlockedClients.Shared blocked, Admission admission) {
    this.sender = new Line.Sender(requests, requests.loop(), blocked, admission, lines::remove);
  }

  boolean isIdle(Caller connection) {
    return !lines.containsKey(connection);
  }

  /**
   * Gives the current command its place behind the earlier ones of its connection.
   *
   * @param first its first step there
   */
  public void enter(Caller connection, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<Line.Place> first) {
    sender.loop().scopes().scope().onLine();
    // A request has one id. In a common line, each command with an id would wait for the commit of the one before.
    var line = by.requestId().isPresent()
        ? new Line(connection, sender, true)
        : lines.computeIfAbsent(connection, absent -> new Line(connection, sender, false));
    var place = line.add(by, reply);
    place.resume(() -> first.accept(place));
  }
}
