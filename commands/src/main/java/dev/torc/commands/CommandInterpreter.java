package dev.torc.commands;

import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.type.AnyKeys;
import dev.torc.commands.type.Dumps;
import dev.torc.commands.type.Hashes;
import dev.torc.commands.type.KeyListings;
import dev.torc.commands.type.Lists;
import dev.torc.commands.type.Sets;
import dev.torc.commands.type.SortedSets;
import dev.torc.commands.type.Sorts;
import dev.torc.commands.type.Strings;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/**
 * Executes a command on keys, as one Redis server would. It has no state. A blocking command never waits: it answers as
 * if its time were over.
 */
public record CommandInterpreter(CommandLimits limits) {
  /** @param events of all classes, in their order. The caller sends those that are switched on, after its commit */
  public record Executed(RespValue reply, List<KeyspaceEvent> events) {}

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
    var run = new CommandRun(keyspace, input, limits);
    try {
      return new Executed(reply(command, run), run.events());
    } catch (CommandError refused) {
      return new Executed(RespValue.error(refused.getMessage()), run.events());
    }
  }

  private static RespValue reply(Command command, CommandRun run) {
    return switch (command) {
      case DataCommand data -> data(data, run);
      case StrongCommand strong -> strong(strong, run);
      case HashCommand hash -> new Hashes(run).execute(hash);
      case SetCommand set -> new Sets(run).execute(set);
      case SortedSetCommand sorted -> new SortedSets(run).execute(sorted);
      case ListCommand list -> new Lists(run).execute(list);
      case CollectionCommand.Sort sort -> new Sorts(run).sort(sort);
      case CollectionCommand.ByType query -> new AnyKeys(run).byType(query);
      case KeyspaceCommand keyspace -> new KeyListings(run).execute(keyspace);
      case Command.Refused refused -> RespValue.error(refused.error());
      case Command.Answered answered -> answered.reply();
      default -> throw notOnKeys(command);
    };
  }

  private static RespValue data(DataCommand command, CommandRun run) {
    var strings = new Strings(run);
    var keys = new AnyKeys(run);
    return switch (command) {
      case DataCommand.Get get -> strings.read(get.key(), RespValue::bulk, RespValue.NIL);
      case DataCommand.StrLen it -> strings.read(it.key(), value -> RespValue.integer(value.size()), RespValue.ZERO);
      case DataCommand.GetRange it -> strings.read(it.key(), value -> RespValue.bulk(it.of(value)), RespValue.bulk(""));
      case DataCommand.Digest it -> strings.read(it.key(), value -> RespValue.bulk(Xxh3.hex(value)), RespValue.NIL);
      case DataCommand.MGet get -> strings.readAll(get.keys());
      case DataCommand.Set set -> strings.set(set.key(), set.value(), set.expiry());
      case DataCommand.MSet set -> strings.setAll(set.entries());
      case DataCommand.Lcs lcs -> strings.commonSubsequence(lcs);
      case DataCommand.BitOp operation -> strings.combine(operation);
      case DataCommand.Del del -> keys.delete(del.keys());
      case DataCommand.Exists exists -> keys.existing(exists.keys());
      case DataCommand.Touch touch -> keys.existing(touch.keys());
      case DataCommand.Ttl ttl -> keys.ttl(ttl);
      case DataCommand.Type type -> keys.type(type.key());
      case DataCommand.MemoryUsage usage -> keys.memory(usage.key());
      case DataCommand.ObjectEncoding encoding -> keys.encoding(encoding.key());
      case DataCommand.ByExistence query -> query.reply(run.read(run.key(query.key())).map(Root::value));
      case DataCommand.Dump dump -> new Dumps(run).dump(dump.key());
      case DataCommand.OfValue query -> query.reply(run.readString(query.key()).map(Root::value));
    };
  }

  private static RespValue strong(StrongCommand command, CommandRun run) {
    var strings = new Strings(run);
    var keys = new AnyKeys(run);
    return switch (command) {
      case StrongCommand.SetIf set -> strings.setIf(set);
      case StrongCommand.MSetNx set -> strings.setAllIfAbsent(set.entries());
      case StrongCommand.GetEx get -> strings.readAndExpire(get);
      case StrongCommand.Remove remove -> strings.remove(remove);
      case StrongCommand.Add add -> strings.add(add);
      case StrongCommand.AddDecimal add -> strings.addDecimal(add);
      case StrongCommand.Append append -> strings.append(append);
      case StrongCommand.SetRange range -> strings.setRange(range);
      case StrongCommand.SetBitFields fields -> strings.setBits(fields);
      case StrongCommand.Restore restore -> new Dumps(run).restore(restore);
      case StrongCommand.Expire expire -> keys.expire(expire);
      case StrongCommand.Persist persist -> keys.persist(persist.key());
      case StrongCommand.Rename rename -> keys.rename(rename);
      case StrongCommand.Copy copy -> keys.copy(copy);
      case StrongCommand.Move move -> keys.move(move);
      case StrongCommand.KvCas swap -> throw notOnKeys(swap);
    };
  }

  private static IllegalArgumentException notOnKeys(Command command) {
    return new IllegalArgumentException(command + " needs more than keys");
  }
}
