package dev.torc.compat.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.CommandForms;
import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.Segmentation;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.resp.RawReply;
import dev.torc.compat.resp.RespSocket;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The interpreter gives the replies and the events of Redis 8. {@code -Dinterpreter.commands=N} sets the number of
 * random commands for each seed.
 */
@Tag("system")
class InterpreterComparisonTest {
  private static final int COMMANDS = Integer.getInteger("interpreter.commands", 5_000);
  private static final CommandParser PARSER = new CommandParser();
  private static final CommandInterpreter INTERPRETER = new CommandInterpreter(new CommandLimits(10 << 20, 64 << 20));
  /** Redis returns their items in the order of its hash tables. */
  private static final Set<String> UNORDERED = Set.of("KEYS", "SMEMBERS", "SINTER", "SUNION", "SDIFF", "SPOP",
      "SRANDMEMBER", "ZSCAN");

  /**
   * SORT looks up the keys of its patterns in the order of Redis's hash tables. The others look up a key twice, or
   * early.
   */
  private static final Set<String> MISSES_VARY = Set.of("SORT", "XREAD", "XREADGROUP", "XACK", "XACKDEL", "XCLAIM",
      "XAUTOCLAIM",
      "XINFO", "GEORADIUS", "GEORADIUS_RO", "GEORADIUSBYMEMBER", "GEOSEARCH", "GEOSEARCHSTORE", "PFCOUNT", "PFMERGE");
  private static final Set<String> VARYING = Set.of("radix-tree-keys", "radix-tree-nodes", "seen-time", "active-time",
      "idle", "inactive");

  /** A write that creates the key K, for each way in which a value is stored. */
  private static final List<String> CREATIONS = List.of("SET K 1", "SETBIT K 400001 1", "HSET K a 1", "SADD K 1",
      "ZADD K 0 a", "RPUSH K 1", "XADD K 1-1 a 1");

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final Random random = new Random(0);
  private RedisServer redis;
  private RespSocket client;
  private RespSocket listener;

  private record Result(String reply, List<String> events) {

    static Result of(List<String> words, RespValue reply, RespVersion version, Stream<String> events) {
      var raw = RawReply.write(timeless(words, RawReply.parse(RawReply.write(reply, version))), version);
      var lines = UNORDERED.contains(words.getFirst()) ? raw.lines().sorted() : raw.lines();
      return new Result(lines.toList().toString(),
          events.filter(event -> !(MISSES_VARY.contains(words.getFirst()) && event.contains(":keymiss "))).toList());
    }

    /** Leaves out what depends on the clock, or on Redis's radix trees. */
    private static RespValue timeless(List<String> words, RespValue reply) {
      var items = reply instanceof RespValue.MapReply map
          ? map.keysAndValues()
          : reply instanceof RespValue.Array array ? array.items() : null;
      if (items == null || !List.of("XINFO", "XPENDING", "XREADGROUP").contains(words.getFirst())) {
        return reply;
      }
      var kept = new ArrayList<RespValue>();
      for (int i = 0; i < items.size(); i++) {
        boolean isTime = items.get(i) instanceof RespValue.Int && i == items.size() - 2 && items.size() <= 4
            && items.getLast() instanceof RespValue.Int;
        if (items.get(i) instanceof RespValue.Bulk name && VARYING.contains(name.bytes().text())) {
          i++;
        } else if (!isTime) {
          kept.add(timeless(words, items.get(i)));
        }
      }
      return reply instanceof RespValue.MapReply ? new RespValue.MapReply(kept) : RespValue.array(kept);
    }
  }

  @BeforeEach
  void start() {
    redis = RedisServer.startRecent("redis", "--notify-keyspace-events", "EAnm");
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
    assertThat(compare(protocol, CommandForms.COLLECTIONS)).hasSizeGreaterThan(110);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void randomCommandsOnStreamsHaveTheRepliesAndEventsOfRedis(int protocol) {
    inBoth(List.of("SET", "s0", "other"));
    assertThat(compare(protocol, CommandForms.STREAMS)).hasSizeGreaterThan(15);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void randomCommandsOnHyperLogLogsAndPlacesHaveTheRepliesAndEventsOfRedis(int protocol) {
    assertThat(compare(protocol, CommandForms.SKETCHES_AND_PLACES)).hasSizeGreaterThan(12);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void randomCommandsOfRedis8HaveItsRepliesAndEvents(int protocol) {
    assertThat(compare(protocol, CommandForms.OF_REDIS_8.repeat(2) + CommandForms.STREAMS)).contains("INCREX", "XNACK",
        "XCFGSET", "XIDMPRECORD");
  }

  @Test
  void eachRestoresTheReleasedEntriesAndTheProducersThatTheOtherHasDumped() {
    var commands = new CommandForms(8, CommandForms.OF_REDIS_8 + CommandForms.STREAMS);
    var forms = new TreeSet<Character>();
    for (int i = 0; i < 1_000; i++) {
      execute(commands.next());
      checkRoundTrip(i % 2 == 0 ? "r0" : "i0");
      forms.add(client.call("DUMP", "copy") == null ? '-' : text(execute(List.of("DUMP", "copy")).reply()).charAt(0));
    }
    assertThat(forms).as("the forms of Redis 7.0 and 8.8").contains((char) 19, (char) 27);
  }

  @Test
  void randomCommandsOfAllKindsOnCommonKeysHaveTheRepliesAndEventsOfRedis() {
    assertThat(compare(2, CommandForms.ALL)).hasSizeGreaterThan(140);
  }

  /** Random programs seldom give a key of a rare type to a rare command. */
  @Test
  void eachKeyOfEachCommandMeetsEachTypeAsInRedis() {
    var commands = new CommandForms(6, CommandForms.ALL);
    var shapes = new HashSet<String>();
    var differences = new LinkedHashMap<String, String>();
    for (int i = 0; i < COMMANDS; i++) {
      var words = commands.next();
      if (shapes.add(words.getFirst() + " " + words.size())) {
        differencesOverTypes(words).forEach(it -> differences.putIfAbsent(words.getFirst(), it));
      }
    }
    assertThat(differences.values()).as("the first difference of each command").isEmpty();
    assertThat(shapes).hasSizeGreaterThan(250);
  }

  /** Each key gets each type in turn. Meanwhile its other keys are absent, or share any type. */
  private List<String> differencesOverTypes(List<String> words) {
    var keys = parse(words).keys().stream().map(Bytes::text).distinct().toList();
    var others = Stream.concat(Stream.of("DEL K"), keys.size() > 1 ? CREATIONS.stream() : Stream.empty()).toList();
    var differences = new ArrayList<String>();
    for (var key : keys) {
      for (var creation : CREATIONS) {
        for (var ofOthers : others) {
          var setup = keys.stream().map(it -> (it.equals(key) ? creation : ofOthers).replace(" K", " " + it)).toList();
          inBoth(List.of("FLUSHALL"));
          setup.forEach(line -> inBoth(List.of(line.split(" ", -1))));
          difference(words, RespVersion.RESP2).ifPresent(it -> differences.add("after " + setup + ": " + it));
        }
      }
    }
    return differences;
  }

  @Test
  void aMemberWhoseScoreIsNoGeohashHasThePositionOfRedis() {
    for (var score : List.of("-inf", "-1", "1e18", "1e19", "inf")) {
      inBoth(List.of("ZADD", "z", score, "a"));
      assertThat(difference(List.of("GEOPOS", "z", "a"), RespVersion.RESP2)).as(score).isEmpty();
    }
  }

  private void inBoth(List<String> words) {
    ours(words, RespVersion.RESP2);
    theirs(words, RespVersion.RESP2);
  }

  private Optional<String> difference(List<String> words, RespVersion version) {
    var ours = ours(words, version);
    var theirs = theirs(words, version);
    return ours.equals(theirs)
        ? Optional.empty()
        : Optional.of("%s => %.2000s, in Redis %.2000s%n".formatted(words, ours, theirs));
  }

  /** Returns the names of the commands. */
  private Set<String> compare(int protocol, String forms) {
    client.send(RespSocket.command("HELLO", Integer.toString(protocol))).readRaw();
    var version = protocol == 2 ? RespVersion.RESP2 : RespVersion.RESP3;
    var commands = new CommandForms(protocol, forms);
    var differences = new LinkedHashMap<String, String>();
    var compared = new TreeSet<String>();
    for (int i = 0; i < COMMANDS; i++) {
      var words = commands.next();
      var difference = difference(words, version);
      if (difference.isPresent()) {
        differences.putIfAbsent(words.getFirst(), i + ": " + difference.get());
        inBoth(List.of("FLUSHALL"));
      }
      compared.add(words.getFirst());
    }
    assertThat(differences.values()).as("the first difference of each command").isEmpty();
    return compared;
  }

  @Test
  void aHyperLogLogHasTheCountsOfRedisAndEachReadsThatOfTheOther() {
    for (int size = 1, added = 0; added < 300_000; size += 1 + size / 2) {
      var words = new ArrayList<>(List.of("PFADD", "p"));
      IntStream.range(added, added + size).forEach(i -> words.add("element".repeat(i % 4) + i));
      added += size;
      execute(words);
      client.call(words.toArray(String[]::new));
      execute(List.of("SET", "copy", (String) client.call("GET", "p")));
      client.call("SET", "copy", text(execute(List.of("GET", "p")).reply()));
      var count = (Long) client.call("PFCOUNT", "p");
      assertThat(client.call("PFCOUNT", "copy")).isEqualTo(count);
      assertThat(List.of(execute(List.of("PFCOUNT", "p")).reply(), execute(List.of("PFCOUNT", "copy")).reply()))
          .containsOnly(RespValue.integer(count));
    }
  }

  /** The long stream has several listpacks, and values at the lengths where their encoding changes. */
  @Test
  void eachRestoresTheStreamsThatTheOtherHasDumped() {
    for (int size : List.of(0, 62, 63, 64, 122, 123, 4_096, 16_377, 16_378, 16_379, 70_000)) {
      IntStream.range(0, 30).forEach(i -> execute(List.of("XADD", "long", "*", "f", "v".repeat(size), "n" + i / 9,
          Long.toString(-7L << 2 * i))));
    }
    execute(List.of("XADD", "long", "18446744073709551615-18446744073709551615", "last", "007"));
    client.call("CONFIG", "SET", "sanitize-dump-payload", "yes");
    checkRoundTrip("long");
    var commands = new CommandForms(5, CommandForms.STREAMS);
    for (int i = 0; i < 1_000; i++) {
      execute(commands.next());
      checkRoundTrip("r0");
    }
    assertThat(client.call("TYPE", "copy")).isEqualTo("stream");
  }

  /** Redis then also deletes an entry, which stays in its listpack. */
  private void checkRoundTrip(String key) {
    if (execute(List.of("DUMP", key)).reply() instanceof RespValue.Bulk dump) {
      var full = List.of("XINFO", "STREAM", "copy", "FULL", "COUNT", "0");
      assertThat(client.call("RESTORE", "copy", "0", text(dump), "REPLACE"))
          .as(() -> ours(List.of("XINFO", "STREAM", key, "FULL"), RespVersion.RESP2).reply).isEqualTo("OK");
      execute(List.of("RESTORE", "copy", "0", (String) client.call("DUMP", "copy"), "REPLACE"));
      assertThat(execute(List.of("DUMP", "copy")).reply()).isEqualTo(dump);
      client.call("XDEL", "copy", "9-1");
      execute(List.of("RESTORE", "copy", "0", (String) client.call("DUMP", "copy"), "REPLACE"));
      assertThat(ours(full, RespVersion.RESP2).reply).isEqualTo(theirs(full, RespVersion.RESP2).reply);
    }
  }

  private static String text(RespValue bulk) {
    return new String(((RespValue.Bulk) bulk).bytes().array(), StandardCharsets.ISO_8859_1);
  }

  @Test
  void eachRestoresWhatTheOtherHasDumped() {
    var commands = new CommandForms(4, CommandForms.COLLECTIONS);
    for (int i = 0; i < 500; i++) {
      var words = commands.next();
      if (!words.contains("FIELDS")) {
        ours(words, RespVersion.RESP2);
      }
      for (var key : List.of("s0", "h0", "e0", "z0", "l0")) {
        if (execute(List.of("DUMP", key)).reply() instanceof RespValue.Bulk dump) {
          client.call("RESTORE", "copy", "0", text(dump), "REPLACE");
          assertThat(execute(List.of("RESTORE", "copy", "0", (String) client.call("DUMP", "copy"), "REPLACE")).reply())
              .isEqualTo(RespValue.OK);
          assertThat(execute(List.of("DUMP", "copy")).reply()).isEqualTo(dump);
        }
      }
    }
    assertThat(client.call("EXISTS", "copy")).isEqualTo(1L);
  }

  private CommandInterpreter.Executed execute(List<String> words) {
    return execute(words, RespVersion.RESP2);
  }

  private CommandInterpreter.Executed execute(List<String> words, RespVersion version) {
    return INTERPRETER.execute(BlockingCommand.inTransaction(parse(words)), keyspace,
        new CommandInput(0, System.currentTimeMillis(), random, false, version, true, Segmentation.NEVER,
            elements -> {}));
  }

  private static Command parse(List<String> words) {
    return PARSER.parse(words.stream().map(word -> Bytes.of(word.getBytes(StandardCharsets.ISO_8859_1))).toList());
  }

  private Result ours(List<String> words, RespVersion version) {
    var executed = execute(words, version);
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
