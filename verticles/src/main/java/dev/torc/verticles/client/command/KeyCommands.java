package dev.torc.verticles.client.command;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.TransactionChange;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.Level;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.Databases;
import dev.torc.verticles.client.request.KeyEvents;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.loop.Requests;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The commands that name their keys, for clients and for scripts. */
public final class KeyCommands {
  /** The values of a program with more keys are measured, whatever this node knows of their sizes. */
  private static final int MOST_UNMEASURED_KEYS = 32;

  private final KeyRequests requests;
  private final DataCommands data;
  private final StrongCommands strong;
  private final CollectionCommands collections;

  private KeyCommands(KeyRequests requests, DataCommands data, StrongCommands strong) {
    this.requests = requests;
    this.data = data;
    this.strong = strong;
    this.collections = new CollectionCommands(requests, Optional.empty());
  }

  /**
   * @param requests the coordinator, or private copies of the keys
   * @param events receives what the commands have done to keys
   */
  public static KeyCommands over(Requests requests, NodeState node, KeyEvents events) {
    var keys = node.requests(requests, events);
    int maxBytes = node.config().client().maxBulkBytes();
    return new KeyCommands(keys, new DataCommands(keys, true, maxBytes),
        new StrongCommands(keys, new KvCommands(keys), true, maxBytes));
  }

  /** Whether {@link #run} knows the command. */
  public static boolean accepts(Command command) {
    return switch (command) {
      case DataCommand it -> true;
      case StrongCommand it -> true;
      case CollectionCommand it -> true;
      case ConnectionCommand it -> it instanceof ConnectionCommand.Ping || it instanceof ConnectionCommand.Echo
          || it instanceof ConnectionCommand.Select;
      case ServerCommand it -> it instanceof ServerCommand.Time;
      case Command.Refused it -> true;
      case Command.Answered it -> true;
      default -> false;
    };
  }

  public void run(Command command, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case DataCommand it -> data.run(it, by, reply);
      case StrongCommand it -> strong.run(it, by, reply);
      case CollectionCommand it -> collections.run(it, by, reply);
      case ConnectionCommand.Ping ping -> reply.accept(ping.message().map(RespValue::bulk).orElse(RespValue.PONG));
      case ConnectionCommand.Echo echo -> reply.accept(RespValue.bulk(echo.message()));
      case ConnectionCommand.Select select ->
        reply.accept(Databases.refusal(select.database(), requests.format()).orElse(RespValue.OK));
      case ServerCommand.Time time -> reply.accept(ServerCommands.time());
      case Command.Refused refused -> reply.accept(RespValue.error(refused.error()));
      case Command.Answered answered -> reply.accept(answered.reply());
      default -> throw new IllegalArgumentException("no command on keys: " + command);
    }
  }

  /** The terms of the next command in a script or a transaction: SELECT changes the database. */
  public static ConnectionTerms after(Command command, ConnectionTerms by) {
    return command instanceof ConnectionCommand.Select select
        && Databases.refusal(select.database(), Format.CURRENT).isEmpty()
            ? by.withDatabase(select.database())
            : by;
  }

  /**
   * Has the nodes of these keys run a program.
   *
   * @param usesElements whether it needs elements of collections
   * @param onlyReads whether it is expected to write nothing
   */
  public void program(List<Key> keys, Bytes program, boolean usesElements, boolean onlyReads, ConnectionTerms by,
      Consumer<Outcome> outcome) {
    Runnable send = () -> requests.ask(keys.size() == 1 && !usesElements
        ? requests.strong(keys.getFirst(), new Change.Run(program))
        : requests.strong(keys, new TransactionChange.Run(program, keys.size(), onlyReads && !usesElements)), by,
        outcome);
    var sizes = requests.memory().sizes();
    if (keys.size() <= MOST_UNMEASURED_KEYS
        && !by.memory().exceeds(keys.stream().mapToLong(key -> sizes.known(key.bytes())).sum())) {
      send.run();
    } else {
      measure(keys, by, send);
    }
  }

  /**
   * The node that runs a program holds the values of all its keys at once. So a read at one replica first finds out
   * whether they fit. If that read fails, the program finds the same fault.
   */
  private void measure(List<Key> keys, ConnectionTerms by, Runnable then) {
    long before = by.memory().bytes();
    var reads = keys.stream()
        .map(key -> new Request.Read(key, requests.levels().strong(key.bytes()).at(Level.ONE), ReadBound.NONE))
        .toList();
    requests.gather(reads, by.withSession(Optional.empty()), outcomes -> {
      by.memory().resize(before);
      then.run();
    });
  }
}
