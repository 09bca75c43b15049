package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands about bits and strings with random arguments from a seed: Redis and Torc give the same replies, byte by
 * byte.
 */
@OnSharedCluster
@Tag("system")
class RandomComparisonTest {
  private static final int COMMANDS = TestSize.of(200, 500);
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "none");

  private static RedisServer redis;
  private Random random;

  @BeforeAll
  static void start() {
    redis = RedisServer.startRecent("redis");
  }

  @AfterAll
  static void stop() {
    redis.close();
  }

  @BeforeEach
  void empty() {
    try (var here = SharedCluster.get().connect(0); var there = redis.connect()) {
      assertThat(List.of(here.call("FLUSHALL"), there.call("FLUSHALL"))).containsOnly("OK");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void randomArgumentsGiveTheRepliesOfRedis(long seed) {
    random = new Random(seed);
    var commands = Stream.generate(this::command).limit(COMMANDS).toList();
    try (var here = SharedCluster.get().connect(0); var there = redis.connect()) {
      assertThat(replies(here, commands)).containsExactlyElementsOf(replies(there, commands));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 5})
  void eachRestoresWhatTheOtherDumped(long seed) {
    random = new Random(seed);
    var values = Stream.generate(this::value).limit(100).toList();
    try (var here = SharedCluster.get().connect(0); var there = redis.connect()) {
      assertThat(moved(values, there, here)).isEqualTo(values);
      assertThat(moved(values, here, there)).isEqualTo(values);
    }
  }

  private static List<String> replies(RespSocket socket, List<List<String>> commands) {
    commands.forEach(words -> socket.send(RespSocket.command(words.toArray(String[]::new))));
    return IntStream.range(0, commands.size()).mapToObj(i -> i + ": " + commands.get(i) + " => " + socket.readRaw())
        .toList();
  }

  /** The values after DUMP at one server and RESTORE at the other. */
  private static List<Object> moved(List<String> values, RespSocket from, RespSocket to) {
    var arrived = new ArrayList<>();
    for (var value : values) {
      from.call("SET", "from", value);
      assertThat(to.call("RESTORE", "to", "0", (String) from.call("DUMP", "from"), "REPLACE")).isEqualTo("OK");
      arrived.add(to.call("GET", "to"));
    }
    return arrived;
  }

  private List<String> command() {
    return switch (random.nextInt(12)) {
      case 0, 1 -> List.of("SET", key(), value());
      case 2 -> ranged("BITCOUNT", key());
      case 3 -> ranged("BITPOS", key(), oneOf("0", "1"));
      case 4 -> List.of("BITOP", "NOT", key(), key());
      case 5 -> List.of("BITOP", oneOf("AND", "OR", "XOR"), key(), key(), key(), key());
      case 6 -> List.of("SETBIT", key(), "" + random.nextInt(100), oneOf("0", "1"));
      case 7 -> List.of("GETBIT", key(), "" + random.nextInt(100));
      case 8 -> List.of("LCS", key(), key(), oneOf("LEN", "IDX", "WITHMATCHLEN"));
      case 9 -> List.of("LCS", key(), key(), "IDX", "WITHMATCHLEN", "MINMATCHLEN", number());
      case 10 -> List.of("GETRANGE", key(), number(), number());
      default -> bitField();
    };
  }

  private List<String> ranged(String... words) {
    var command = new ArrayList<>(Arrays.asList(words));
    if (random.nextBoolean()) {
      command.addAll(List.of(number(), number()));
      if (random.nextBoolean()) {
        command.add(oneOf("BIT", "BYTE"));
      }
    }
    return command;
  }

  private List<String> bitField() {
    var command = new ArrayList<>(List.of("BITFIELD", key()));
    for (int steps = random.nextInt(1, 5); steps > 0; steps--) {
      boolean signed = random.nextBoolean();
      var type = (signed ? "i" : "u") + random.nextInt(1, signed ? 65 : 64);
      var offset = random.nextBoolean() ? "#" + random.nextInt(4) : "" + random.nextInt(100);
      switch (random.nextInt(4)) {
        case 0 -> command.addAll(List.of("GET", type, offset));
        case 1 -> command.addAll(List.of("SET", type, offset, number()));
        case 2 -> command.addAll(List.of("INCRBY", type, offset, number()));
        default -> command.addAll(List.of("OVERFLOW", oneOf("WRAP", "SAT", "FAIL")));
      }
    }
    return command;
  }

  private String key() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private String oneOf(String... words) {
    return words[random.nextInt(words.length)];
  }

  private String number() {
    return "" + (random.nextBoolean() ? random.nextInt(-12, 12) : random.nextLong() >> random.nextInt(64));
  }

  private String value() {
    int size = random.nextInt(40);
    return switch (random.nextInt(4)) {
      case 0 -> number();
      case 1 -> "ab".repeat(size);
      case 2 -> "abcabd".substring(random.nextInt(6)).repeat(3);
      default -> {
        var bytes = new byte[size];
        random.nextBytes(bytes);
        yield new String(bytes, StandardCharsets.ISO_8859_1);
      }
    };
  }
}
