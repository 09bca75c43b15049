package dev.torc.commands;

import dev.torc.commands.json.Documents;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import dev.torc.commands.run.Rest;
import dev.torc.commands.stream.Streams;
import dev.torc.commands.type.AnyKeys;
import dev.torc.commands.type.GeoSets;
import dev.torc.commands.type.Hashes;
import dev.torc.commands.type.KeyListings;
import dev.torc.commands.type.Lists;
import dev.torc.commands.type.Sets;
import dev.torc.commands.type.SortedSets;
import dev.torc.commands.type.Sorts;
import dev.torc.commands.type.Strings;
import dev.torc.protocol.collection.ScoredCombination;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.GeoCommand;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/**
 * Executes a command on keys, as one Redis server would. It has no state. A blocking command never waits: it answers as
 * if its time were over.
 */
public record CommandInterpreter(CommandLimits limits) {
  /**
   * @param events of all classes, in their order. The caller sends those that are switched on, after its commit
   * @param isTooLarge whether the reply is the error for a command that needs too much memory or too many elements
   * @param lastIds see {@link CommandRun#lastIds}
   */
  public record Executed(RespValue reply, List<KeyspaceEvent> events, boolean isTooLarge, Optional<Rest> rest,
      List<Long> lastIds, Lookups lookups) {}

  /** Whether the reply depends only on keys. Other commands need a connection, a node or the versions of a key. */
  public static boolean executes(Command command) {
    return switch (command) {
      case StrongCommand.KvCas swap -> false;
      case DataCommand data -> true;
      case StrongCommand strong -> true;
      case CollectionCommand collection -> true;
      case KeyspaceCommand keyspace -> KeyListings.executes(keyspace);
      case Command.Refused refused -> true;
      case Command.Answered answered -> true;
      default -> false;
    };
  }

  /**
   * A command that answers with an error has changed nothing, except that it may have removed what had expired.
   *
   * @throws IllegalArgumentException unless the interpreter {@link #executes} the command
   */
  public Executed execute(Command command, Keyspace keyspace, CommandInput input) {
    return execute(command, new CommandRun(keyspace, input, limits));
  }

  /** As {@link #execute}, for a blocking command that has waited. It passes over keys that have got another type. */
  public Executed retry(Command command, Keyspace keyspace, CommandInput input) {
    var run = new CommandRun(keyspace, input, limits);
    run.onWaited();
    return execute(command, run);
  }

  private static Executed execute(Command command, CommandRun run) {
    try {
      return new Executed(reply(command, run), run.events(), false, run.rest(), run.lastIds(), run.lookups());
    } catch (CommandError refused) {
      return new Executed(refused.reply(), run.events(), run.isOverLimit(), Optional.empty(), List.of(), run.lookups());
    }
  }

  private static RespValue reply(Command command, CommandRun run) {
    if (!run.input().hasFormatSeven() && isOfFormatSeven(command)) {
      run.input().needFormatSeven();
    }
    return switch (command) {
      case DataCommand data -> new Strings(run).execute(data);
      case StrongCommand strong -> new Strings(run).execute(strong);
      case HashCommand hash -> new Hashes(run).execute(hash);
      case SetCommand set -> new Sets(run).execute(set);
      case SortedSetCommand sorted -> new SortedSets(run).execute(sorted);
      case ListCommand list -> new Lists(run).execute(list);
      case StreamCommand stream -> new Streams(run).execute(stream);
      case JsonCommand json -> new Documents(run).execute(json);
      case GeoCommand geo -> new GeoSets(run).execute(geo);
      case CollectionCommand.Sort sort -> new Sorts(run).sort(sort);
      case CollectionCommand.ByType query -> new AnyKeys(run).byType(query);
      case KeyspaceCommand keyspace -> new KeyListings(run).execute(keyspace);
      case Command.Refused refused -> refused.reply();
      case Command.Answered answered -> answered.reply();
      default -> throw new IllegalArgumentException(command + " needs more than keys");
    };
  }

  private static boolean isOfFormatSeven(Command command) {
    return switch (command) {
      case JsonCommand _,StrongCommand.AddWithin _ -> true;
      case StreamCommand.Release _,StreamCommand.Configure _,StreamCommand.Remember _ -> true;
      case StreamCommand.Add add -> add.producer().isPresent();
      case StreamCommand.Read read -> read.reader().filter(it -> it.claimIdleMillis().isPresent()).isPresent();
      case DataCommand.BitOp it -> it.operation().compareTo(DataCommand.BitOp.Operation.NOT) > 0;
      case SortedSetCommand.Combine it -> it.combination().aggregate() == ScoredCombination.Aggregate.COUNT;
      case SortedSetCommand.CombineStore it -> it.combination().aggregate() == ScoredCombination.Aggregate.COUNT;
      default -> false;
    };
  }
}
