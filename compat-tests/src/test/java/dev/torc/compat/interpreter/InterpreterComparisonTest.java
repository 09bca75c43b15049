package dev.torc.compat.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.resp.RawReply;
import dev.torc.compat.resp.RespSocket;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The interpreter gives the replies and the events of the redis-server on the PATH. Commands that this server lacks are
 * left out. {@code -Dinterpreter.commands=N} sets the number of random commands for each seed.
 */
@Tag("system")
class InterpreterComparisonTest {
  private static final int COMMANDS = Integer.getInteger("interpreter.commands", 5_000);
  private static final CommandParser PARSER = new CommandParser();
  private static final CommandInterpreter INTERPRETER = new CommandInterpreter(new CommandLimits(10 << 20, 64 << 20));
  /** Redis returns their items in the order of its hash tables. */
  private static final Set<String> UNORDERED = Set.of("KEYS", "SMEMBERS", "SINTER", "SUNION", "SDIFF", "SPOP",
      "SRANDMEMBER", "ZSCAN");

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final Random random = new Random(0);
  private RedisServer redis;
  private RespSocket client;
  private RespSocket listener;

  private record Result(String reply, List<String> events) {
    /** SORT looks up the keys of its patterns in the order of Redis's hash tables, so their misses are left out. */
    static Result of(List<String> words, RespValue reply, RespVersion version, Stream<String> events) {
      var raw = RawReply.write(reply, version);
      var lines = UNORDERED.contains(words.getFirst()) ? raw.lines().sorted() : raw.lines();
      return new Result(lines.toList().toString(),
          events.filter(event -> !(words.getFirst().equals("SORT") && event.contains(":keymiss "))).toList());
    }
  }

  @BeforeEach
  void start() {
    redis = RedisServer.start("--notify-keyspace-events", "EAnm");
    client = redis.connect();
    listener = redis.connect();
    listener.call("PSUBSCRIBE", "*");
  }

  @AfterEach
  void stop() {
    client.close();
    listener.close();
    redis.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void randomCommandsHaveTheRepliesAndEventsOfRedis(int protocol) {
    client.send(RespSocket.command("HELLO", Integer.toString(protocol))).readRaw();
    var version = protocol == 2 ? RespVersion.RESP2 : RespVersion.RESP3;
    var known = RawReply.parse(client.send(RespSocket.command("COMMAND", "LIST")).readRaw());
    var commands = new RandomCommands(protocol);
    var differences = new LinkedHashMap<String, String>();
    var compared = new TreeSet<String>();
    for (int i = 0; i < COMMANDS; i++) {
      var words = commands.next();
      if (((RespValue.Array) known).items().contains(RespValue.bulk(words.getFirst().toLowerCase(Locale.ROOT)))) {
        var ours = ours(words, version);
        var theirs = theirs(words, version);
        if (!ours.equals(theirs)) {
          differences.putIfAbsent(words.getFirst(), i + ": " + words + " => " + ours + ", in Redis " + theirs + "\n");
          ours(List.of("FLUSHALL"), version);
          theirs(List.of("FLUSHALL"), version);
        }
        compared.add(words.getFirst());
      }
    }
    assertThat(differences.values()).as("the first difference of each command").isEmpty();
    assertThat(compared).hasSizeGreaterThan(110);
  }

  @Test
  void eachRestoresWhatTheOtherHasDumped() {
    var commands = new RandomCommands(4);
    for (int i = 0; i < 500; i++) {
      var words = commands.next();
      if (!words.contains("FIELDS")) {
        ours(words, RespVersion.RESP2);
      }
      for (var key : List.of("s0", "h0", "e0", "z0", "l0")) {
        if (execute(List.of("DUMP", key)).reply() instanceof RespValue.Bulk dump) {
          client.call("RESTORE", "copy", "0", new String(dump.bytes().array(), StandardCharsets.ISO_8859_1), "REPLACE");
          assertThat(execute(List.of("RESTORE", "copy", "0", (String) client.call("DUMP", "copy"), "REPLACE")).reply())
              .isEqualTo(RespValue.OK);
          assertThat(execute(List.of("DUMP", "copy")).reply()).isEqualTo(dump);
        }
      }
    }
    assertThat(client.call("EXISTS", "copy")).isEqualTo(1L);
  }

  private CommandInterpreter.Executed execute(List<String> words) {
    var command = PARSER
        .parse(words.stream().map(word -> Bytes.of(word.getBytes(StandardCharsets.ISO_8859_1))).toList());
    return INTERPRETER.execute(BlockingCommand.inTransaction(command), keyspace,
        new CommandInput(0, System.currentTimeMillis(), random, false));
  }

  private Result ours(List<String> words, RespVersion version) {
    var executed = execute(words);
    return Result.of(words, executed.reply(), version, executed.events().stream()
        .map(it -> "__keyevent@" + it.key().database() + "__:" + it.name() + " " + it.key().name().text()));
  }

  /** In a transaction Redis does not wait either. A message marks the end of the events. */
  private Result theirs(List<String> words, RespVersion version) {
    client.send(RespSocket.command("MULTI") + RespSocket.command(words.toArray(String[]::new))
        + RespSocket.command("PUBLISH", "end", "") + RespSocket.command("EXEC"));
    var replies = Stream.generate(client::readRaw).limit(4).toList();
    var reply = ((RespValue.Array) RawReply.parse(replies.getLast())).items().getFirst();
    var events = Stream.generate(() -> (List<?>) listener.read()).takeWhile(message -> !message.get(2).equals("end"))
        .map(message -> message.get(2) + " " + message.get(3));
    return Result.of(words, reply, version, events);
  }
}
