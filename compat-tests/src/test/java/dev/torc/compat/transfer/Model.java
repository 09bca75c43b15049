package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.resp.RespSocket;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a cluster must hold: a Redis that gets the same random programs, and a {@link SiblingModel}. Each prefix has the
 * same names, and its own policy.
 */
final class Model implements AutoCloseable {
  static final String SINGLE = "one:";
  private static final String DOUBLE = "two:";
  private static final Map<String, String> POLICIES = new TreeMap<>(Map.of(SINGLE, "N 1", DOUBLE, "N 2", "five:", "N 5",
      "latest:", "CONFLICT LATEST", "merge:", "MODE MERGE", "strong:", "MODE STRONG", "count:", "CONFLICT COUNTER"));
  /** A store frees so many elements in the background, and not in the commit of their deletion. */
  private static final int MANY = 1_200;
  /** The first letter of a name, and a write of its type. */
  private static final Map<Character, String> WRITES = Map.of('s', "APPEND K 1", 'h', "HSET K again N", 'x',
      "HSET K again N", 'e', "SADD K againN", 'z', "ZADD K 0 againN", 'l', "RPUSH K againN", 'r', "XADD K 9-* again N",
      'p', "PFADD K againN");

  private final RedisServer server = RedisServer.startRecent("redis", "--repl-diskless-sync-delay", "0",
      "--repl-backlog-size", "64mb");
  private final RespSocket redis = server.connect();
  private final List<String> prefixes = new ArrayList<>(List.of("plain:"));
  private final RepeatableWrites writes;
  private final Random random;
  private final SiblingModel siblings;
  private int rounds;

  /** @param hasSingle whether a prefix has one replica */
  Model(long seed, boolean hasSingle) {
    writes = new RepeatableWrites(seed);
    random = new Random(seed);
    POLICIES.keySet().stream().filter(prefix -> hasSingle || !prefix.equals(SINGLE)).forEach(prefixes::add);
    siblings = new SiblingModel(redis, prefixes.stream().filter(it -> it.matches("plain:|one:|five:")).toList(), seed);
  }

  /** Whether the key has a majority while one node of three is down. */
  static boolean hasMajority(String key) {
    return !key.startsWith(SINGLE) && !key.startsWith(DOUBLE);
  }

  SiblingModel siblings() {
    return siblings;
  }

  String address() {
    return "redis://127.0.0.1:" + server.port();
  }

  List<String> names() {
    var names = Stream.concat(RepeatableWrites.KEYS.stream(), Stream.of("e-many", "l-many", "z-many", "s-sparse"))
        .toList();
    return prefixes.stream().flatMap(prefix -> names.stream().map(name -> prefix + name)).toList();
  }

  /** Those that exist in database 0. */
  List<String> liveNames() {
    return names().stream().filter(key -> redis.call("EXISTS", key).equals(1L)).toList();
  }

  /** Gives an empty cluster its policies and a library. */
  void prepare(RespSocket torc) {
    POLICIES.entrySet().stream().filter(it -> prefixes.contains(it.getKey())).forEach(it -> assertThat(
        torc.call(("KV.POLICY SET " + it.getKey() + " " + it.getValue()).split(" ", -1))).isEqualTo("OK"));
    run(torc, List.of(List.of("FUNCTION", "LOAD", "REPLACE", SampleData.LIBRARY)));
  }

  // ---- programs

  /** Some commands move data between prefixes. The program ends with deletions of all kinds. */
  List<List<String>> program(int commands, Predicate<String> isWritable) {
    var usable = prefixes.stream().filter(isWritable).toList();
    var program = new ArrayList<List<String>>();
    for (int i = 0; i < commands; i++) {
      var own = oneOf(usable);
      boolean crosses = random.nextInt(5) == 0;
      program.add(writes.next().stream()
          .map(word -> RepeatableWrites.KEYS.contains(word) ? (crosses ? oneOf(usable) : own) + word : word).toList());
    }
    usable.forEach(prefix -> program.addAll(deletions(prefix)));
    var many = IntStream.range(0, MANY).mapToObj(i -> " m" + i).collect(Collectors.joining());
    program.addAll(lines("SADD K" + many + "; " + oneOf(List.of("DEL K", "PEXPIRE K 1")), oneOf(usable) + "e-many"));
    program.addAll(lines("RPUSH K" + many + "; " + oneOf(List.of("DEL K", "LTRIM K 0 1")), oneOf(usable) + "l-many"));
    // A segment of zeros is not stored, also one that had a bit before.
    program.addAll(lines("SETBIT K 400001 1; SETBIT K %d 1; SETBIT K %d 0".formatted(
        1 + 8_192 * (rounds % 4), 1 + 8_192 * ((rounds + 3) % 4)), prefixes.getFirst() + "s-sparse"));
    // The range is large enough for a purge. The next program may add its members again.
    program.addAll(lines("ZADD K" + many.replace(" m", " 1 m") + "; ZREMRANGEBYRANK K 1 -" + (2 + random.nextInt(9)),
        oneOf(usable) + "z-many"));
    return program;
  }

  private List<List<String>> deletions(String prefix) {
    var program = new ArrayList<List<String>>();
    for (var name : List.of("s", "h", "e", "z", "l", "r")) {
      var key = prefix + name + random.nextInt(2);
      var emptying = Map.of("s", "GETDEL K", "h", "HDEL K again 0 1 2 -7 10 a b ab", "e", "SPOP K 1000", "z",
          "ZREMRANGEBYRANK K 0 -1", "l", "LPOP K 1000", "r", "XTRIM K MAXLEN 0").get(name);
      program.addAll(lines(write(key) + "; " + oneOf(List.of("DEL K", "PEXPIRE K 1", emptying, emptying)), key));
    }
    program.addAll(lines("HSET K a 1 b 2; HPEXPIRE K 1 FIELDS 1 a", prefix + "x"));
    return program;
  }

  /** One write for each key, also for an absent one. It has the type that the key has, or else that of its name. */
  List<List<String>> writesToEachKey() {
    var program = new ArrayList<List<String>>();
    for (int database = Contents.DATABASES - 1; database >= 0; database--) {
      program.add(List.of("SELECT", "" + database));
      redis.call("SELECT", "" + database);
      for (var key : names()) {
        program.addAll(lines(write(key), key));
      }
    }
    rounds++;
    return program;
  }

  private String write(String key) {
    var name = key.substring(key.indexOf(':') + 1);
    char letter = switch (redis.call("TYPE", key).toString()) {
      case "string" -> name.startsWith("p") ? 'p' : 's';
      case "hash" -> 'h';
      case "set" -> 'e';
      case "zset" -> 'z';
      case "list" -> 'l';
      case "stream" -> 'r';
      default -> name.equals("lex") ? 'z' : name.charAt(0);
    };
    return WRITES.get(letter).replaceFirst("N$", "" + rounds);
  }

  private static List<List<String>> lines(String forms, String key) {
    return Stream.of(forms.split("; ", -1))
        .map(line -> Stream.of(line.split(" ", -1)).map(word -> word.equals("K") ? key : word).toList()).toList();
  }

  private String oneOf(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The cluster must refuse the same commands as Redis. A former release may also lack some. */
  void run(RespSocket torc, List<List<String>> program, boolean isFormer) {
    var replies = Contents.ask(torc, program).iterator();
    for (var command : program) {
      var reply = replies.next();
      if (!(isFormer && reply instanceof RespSocket.ErrorReply error && error.text().startsWith("ERR"))) {
        var expected = callExactly(command);
        assertThat(reply instanceof RespSocket.ErrorReply).as("%.200s: %s, in Redis %s", command, reply, expected)
            .isEqualTo(expected instanceof RespSocket.ErrorReply);
      }
    }
    awaitExpiries(torc, program);
    awaitExpiries(redis, program);
  }

  /** Torc adds exact decimals. Redis rounds to the {@code long double} of its machine, so its sum is replaced. */
  private Object callExactly(List<String> command) {
    boolean addsDecimal = command.getFirst().equals("INCRBYFLOAT");
    var before = addsDecimal && redis.call("GET", command.get(1)) instanceof String held ? held : "0";
    var reply = redis.call(command.toArray(String[]::new));
    if (addsDecimal && !(reply instanceof RespSocket.ErrorReply)) {
      var sum = new BigDecimal(before).add(new BigDecimal(command.get(2))).setScale(17, RoundingMode.HALF_EVEN);
      redis.call("SET", command.get(1), sum.stripTrailingZeros().toPlainString(), "KEEPTTL");
    }
    return reply;
  }

  void run(RespSocket torc, List<List<String>> program) {
    run(torc, program, false);
  }

  void runInRedis(List<List<String>> program) {
    Contents.ask(redis, program);
    awaitExpiries(redis, program);
  }

  private static void awaitExpiries(RespSocket server, List<List<String>> program) {
    for (var command : program) {
      if (command.getFirst().equals("PEXPIRE")) {
        Eventually.that(command + " has passed", Duration.ofSeconds(60),
            () -> server.call("EXISTS", command.get(1)).equals(0L));
      }
    }
  }

  /** These keys have gone with their only replica. */
  void forget(List<String> lost) {
    for (int database = Contents.DATABASES - 1; database >= 0; database--) {
      redis.call("SELECT", "" + database);
      lost.forEach(key -> redis.call("DEL", key));
    }
    siblings.forget(lost::contains);
  }

  // ---- comparisons

  /** The server may be a Redis, so siblings are not compared. */
  void assertValuesAreIn(RespSocket other, String step) {
    var expected = Contents.of(redis, names());
    var found = Contents.of(other, names());
    var questions = new TreeSet<>(expected.keySet());
    questions.addAll(found.keySet());
    var differences = questions.stream().filter(it -> !Objects.equals(expected.get(it), found.get(it)))
        .map(it -> "%s: %.200s, in the model %.200s%n".formatted(it, found.get(it), expected.get(it))).toList();
    assertThat(differences).as("the differences " + step).isEmpty();
    assertThat(expected).as("the model").hasSizeGreaterThan(names().size());
  }

  @Override
  public void close() {
    redis.close();
    server.close();
  }
}
