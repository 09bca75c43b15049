package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.stream.Stream;

/**
 * A client's command, typed and checked. Each family belongs to the part of the server that answers it: plain data,
 * changes of strings and keys, collections, Torc's own commands, the keyspace, the connection, one node's figures and
 * settings, users, messages, scripts, functions, transactions, and the table of commands. {@link Refused} and
 * {@link Answered} already contain their reply.
 */
public sealed interface Command
    permits DataCommand, StrongCommand, CollectionCommand, KvCommand, KeyspaceCommand, ConnectionCommand,
    ServerCommand, AclCommand, PubSubCommand, ScriptCommand, FunctionCommand, TransactionCommand, TableCommand,
    Command.OneKey, Command.Refused, Command.Answered {
  /** The order that the connection must keep. */
  Access access();

  /** Whether it changes no key. Some reads are barriers, because they do not name their keys. */
  default boolean onlyReads() {
    return access() == Access.READ || this instanceof KeyspaceCommand.Keys || this instanceof KeyspaceCommand.Scan
        || this instanceof CollectionCommand.Sort sort && sort.destination().isEmpty();
  }

  /** The keys that the command reads or writes, in the order of its words; empty if it names none. */
  default List<Bytes> keys() {
    return List.of();
  }

  /** The keys of a command that stores what it makes of its sources. */
  static List<Bytes> keys(Bytes destination, List<Bytes> sources) {
    return Stream.concat(Stream.of(destination), sources.stream()).toList();
  }

  /** A command of any family that names exactly one key. */
  sealed interface OneKey extends Command
      permits DataCommand.OfOneKey, StrongCommand.OfOneKey, HashCommand, SetCommand.OfOneKey,
      SortedSetCommand.OfOneKey, ListCommand.OfOneKey, StreamCommand.OfOneKey, GeoCommand.OfMembers,
      JsonCommand.OfOneKey, KvCommand.OfOneKey {
    Bytes key();

    @Override
    default List<Bytes> keys() {
      return List.of(key());
    }
  }

  /**
   * A command that cannot run.
   */
  record Refused(RespValue.Error reply) implements Command {
    /** @param error with its code: {@code ERR syntax error} */
    public Refused(String error) {
      this(new RespValue.Error(error));
    }

    public String error() {
      return reply.text();
    }

    @Override
    public Access access() {
      return Access.NONE;
    }
  }

  /**
   * A command with the same answer on every node at every time, such as a help text.
   */
  record Answered(RespValue reply) implements Command {
    @Override
    public Access access() {
      return Access.NONE;
    }
  }
}
