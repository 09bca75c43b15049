package dev.torc.commands;

import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Rest;
import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The interpreter with a keyspace in memory, and a clock that the test sets. */
final class Model {
  private static final CommandParser PARSER = new CommandParser();

  long nowMillis = 1_000_000;
  Segmentation segmentation = Segmentation.NEVER;
  RespVersion version = RespVersion.RESP2;
  boolean hasFormatSeven = true;
  private final Keyspace keyspace;
  private final CommandInterpreter interpreter;
  private final Random random = new Random(1);
  private List<KeyspaceEvent> events = List.of();
  private Optional<Rest> rest = Optional.empty();

  Model(Keyspace keyspace, CommandLimits limits) {
    this.keyspace = keyspace;
    this.interpreter = new CommandInterpreter(limits);
  }

  Model(Keyspace keyspace) {
    this(keyspace, new CommandLimits(1 << 20, 64 << 20));
  }

  Model() {
    this(new MemoryKeyspace());
  }

  RespValue execute(String line) {
    return execute(Stream.of(line.split(" ")).map(Bytes::of).toList());
  }

  RespValue execute(List<Bytes> words) {
    var command = PARSER.parse(words);
    var executed = interpreter.execute(command, keyspace, new CommandInput(0, nowMillis, random, false, version,
        hasFormatSeven, segmentation, elements -> {}));
    events = executed.events();
    rest = executed.rest();
    return executed.reply();
  }

  /** The reply as words. */
  String ask(String line) {
    return String.join(" ", words(execute(line)));
  }

  static List<String> words(RespValue reply) {
    return switch (reply) {
      case RespValue.Bulk bulk -> List.of(bulk.bytes().text());
      case RespValue.Int number -> List.of(Long.toString(number.value()));
      case RespValue.Simple simple -> List.of(simple.text());
      case RespValue.Error error -> List.of("-" + error.text());
      case RespValue.Nil nil -> List.of("nil");
      case RespValue.Array array -> array.items().stream().flatMap(item -> words(item).stream()).toList();
      case RespValue.SetReply set -> words(RespValue.array(set.items()));
      case RespValue.MapReply map -> words(RespValue.array(map.keysAndValues()));
      case RespValue.Keyed keyed -> words(RespValue.array(keyed.keysAndValues()));
      default -> List.of(reply.toString());
    };
  }

  /** The names of the events of the last command. */
  List<String> events() {
    return events.stream().map(KeyspaceEvent::name).toList();
  }

  /** What the last command has left to do. */
  Optional<Rest> rest() {
    return rest;
  }

  /** Runs the command for each number below the count, with the number in place of each #. */
  void repeat(int count, String line) {
    IntStream.range(0, count).forEach(i -> execute(line.replace("#", Integer.toString(i))));
  }
}
