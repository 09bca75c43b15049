package dev.torc.verticles.client.command;

import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.KeyEvents;
import dev.torc.verticles.client.request.KeyRequests;
import java.util.function.Consumer;

/** Passes each command on a collection to the class of its type. */
final class CollectionCommands {
  private final HashCommands hashes;
  private final SetCommands sets;
  private final ListCommands lists;
  private final SortedSetCommands sortedSets;
  private final MixedReads reads;
  private final SortCommands sorts;

  private final DataCommands data;

  CollectionCommands(KeyRequests requests, KeyEvents events, CommandLimits limits) {
    this.data = new DataCommands(requests, true, limits.maxValueBytes());
    this.hashes = new HashCommands(requests);
    this.sets = new SetCommands(requests);
    this.lists = new ListCommands(requests);
    this.sortedSets = new SortedSetCommands(requests);
    this.reads = new MixedReads(requests);
    this.sorts = new SortCommands(requests, reads);
  }

  static boolean merges(Command command) {
    return command instanceof DataCommand || command.access() == Access.READ || command instanceof HashCommand.Set
        || command instanceof HashCommand.Del || command instanceof SetCommand.Add || command instanceof SetCommand.Rem
        || command instanceof SortedSetCommand.Add add && add.rule().equals(ScoreRule.ANY)
        || command instanceof SortedSetCommand.Rem || command instanceof ListCommand.Push;
  }

  void run(Command command, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case DataCommand request -> data.run(request, by, reply);
      case HashCommand request -> hashes.run(request, by, reply);
      case SetCommand request -> sets.run(request, by, reply);
      case ListCommand request -> lists.run(request, by, reply);
      case SortedSetCommand request -> sortedSets.run(request, by, reply);
      case CollectionCommand.Sort request -> sorts.run(request, by, reply);
      case CollectionCommand.ByType request -> reads.types(request.keys(), by, reply,
          types -> reply.accept(request.reply(types)));
      default -> throw new IllegalArgumentException("not in the table of commands: " + command);
    }
  }
}
