package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.NameTable;
import java.util.List;
import java.util.stream.Stream;

/**
 * All commands of Torc. The parser, the COMMAND family and docs/reference/commands.md are built from this table. A new
 * command needs a row in the file of its group, a record, and a parsing.
 */
public final class CommandTable {
  private static final List<CommandSpec> COMMANDS = Stream
      .of(StringSpecs.rows(), BitSpecs.rows(), GenericSpecs.rows(), SortSpecs.rows(), ConnectionSpecs.rows(),
          ServerSpecs.rows(), HotKeySpecs.rows(),
          ClusterSpecs.rows(), HashSpecs.rows(), SetSpecs.rows(), SortedSetSpecs.rows(), ListSpecs.rows(),
          StreamSpecs.rows(), GeoSpecs.rows(), JsonSpecs.rows(),
          KvSpecs.rows(), SentinelSpecs.rows(),
          PubSubSpecs.rows(),
          ScriptSpecs.rows(), FunctionSpecs.rows(),
          TransactionSpecs.rows(),
          StubSpecs.rows())
      .flatMap(List::stream).toList();

  private static final NameTable<CommandSpec> BY_NAME = new NameTable<>(COMMANDS, CommandSpec::name);
  private static final NameTable<CommandSpec> BY_FULL_NAME = new NameTable<>(withSubcommands(), CommandSpec::name);

  private CommandTable() {}

  /** Without subcommands, which their containers contain. */
  public static List<CommandSpec> commands() {
    return COMMANDS;
  }

  /** Each container is followed by its subcommands. */
  public static List<CommandSpec> withSubcommands() {
    return COMMANDS.stream().flatMap(spec -> Stream.concat(Stream.of(spec), spec.subcommands().stream())).toList();
  }

  /** The categories of the access control lists in Redis's order, each with its @. */
  public static List<String> categories() {
    return CommandGroup.CATEGORIES;
  }

  /** The commands by the first word. */
  static NameTable<CommandSpec> names() {
    return BY_NAME;
  }

  /** By the first word of a command; null if there is no such command. */
  public static CommandSpec find(Bytes name) {
    return BY_NAME.find(name);
  }

  /** By the full name, {@code get} or {@code config|get}; null if there is no such command. */
  public static CommandSpec findFullName(Bytes name) {
    return BY_FULL_NAME.find(name);
  }

  /** By the words of a command. For a container this is the subcommand. Null if there is no such command. */
  public static CommandSpec find(List<Bytes> words) {
    var spec = find(words.get(0));
    return spec != null && spec.isContainer() && words.size() > 1 ? spec.index().find(words.get(1)) : spec;
  }
}
