package dev.torc.verticles.client.request;

import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.BlockedClients;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.session.ConnectionTerms;
import dev.torc.verticles.loop.LoopTurn;
import io.vertx.core.Context;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The lines of the connections of one event loop. A line exists while it has commands. */
public final class Lines {
  private final Map<ClientConnection, Line> lines = new HashMap<>();
  private final Line.Sender sender;

  /** @param wanted the classes of events that are switched on */
  public Lines(KeyRequests requests, KeyEvents events, Supplier<EventClasses> wanted, LoopTurn turn,
      BlockedClients blocked, Context loop) {
    this.sender = new Line.Sender(requests, events, wanted, turn, blocked, loop, lines::remove);
  }

  /**
   * Gives the current command its place behind the earlier ones of its connection.
   *
   * @param first its first step there
   */
  public void enter(ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<Line.Place> first) {
    // A request has one id. In a common line, each command with an id would wait for the commit of the one before.
    var line = by.requestId().isPresent() ? new Line(connection, sender, true) : lines.get(connection);
    if (line == null) {
      line = new Line(connection, sender, false);
      lines.put(connection, line);
    }
    var place = line.add(by, reply);
    place.resume(() -> first.accept(place));
  }
}
