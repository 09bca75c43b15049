package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every command with too many, too few, repeated and wrong arguments from a seed. Redis and Torc give the same replies,
 * byte by byte, in both versions of the protocol.
 */
@OnSharedCluster
@Tag("system")
class WrongArgumentsTest {
  private static final int COMMANDS = 500;
  private static final Pattern OPTION = Pattern.compile("[A-Z][A-Z-]+");
  /** All keys are in one slot, because some commands require that. */
  private static final List<String> KEYS = List.of("{k}a", "{k}b", "{k}n", "{k}f", "{k}none");
  private static final List<String> VALUES = List.of("0", "-1", "100000", "1.5", "3.0e3", "abc", "", " 1", "+1", "01",
      "9223372036854775807", "9223372036854775808", "-9223372036854775808", "u8", "i5", "#1", "*", "nan", "default");
  private static final Set<String> OF_ONE_SLOT = Set.of("msetnx", "rename", "renamenx", "copy");
  /**
   * Redis 7.0 lacks these commands, or their replies differ between servers and over time. Users belong to the cluster,
   * so the commands on them would change what other tests may do. Torc has no replicas of Redis.
   */
  private static final Set<String> NOT_COMPARED = Set.of("digest", "delex", "delifeq", "msetex", "increx",
      "hotkeys", "hotkeys|start", "hotkeys|stop", "hotkeys|get", "hotkeys|reset", "ttl", "pttl", "expiretime",
      "pexpiretime", "randomkey", "restore", "scan", "keys", "dbsize", "wait", "waitaof", "object|refcount",
      "object|idletime", "time", "lastsave", "info", "select", "swapdb", "hello", "quit", "reset", "client|id",
      "client|setinfo", "client|info", "client|no-touch", "client|reply", "client|tracking", "client|list",
      "module|list", "sync", "replconf", "shutdown", "monitor", "save", "bgsave", "bgrewriteaof", "role", "lolwut",
      "memory|stats", "slowlog|get",
      "slowlog|len", "latency|histogram", "command|getkeysandflags", "client|kill", "client|pause", "memory|usage",
      "command", "command|count", "command|docs", "command|info", "command|list", "command|getkeys", "config|get",
      "config|set", "config|rewrite", "latency|doctor", "acl|setuser", "acl|deluser", "acl|getuser", "acl|list",
      "acl|users", "acl|dryrun", "acl|log", "acl|save", "acl|load", "acl|genpass",
      "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe");
  /** Left out for the same reasons. */
  private static final Set<String> OPTIONS_NOT_COMPARED = Set.of("IFEQ", "IFNE", "IFDEQ", "IFDNE", "GT", "LT",
      "DIFF", "ANDOR", "ONE");
  private static final Set<String> GROUPS = Set.of("string", "bitmap", "generic", "connection", "server", "pubsub",
      "scripting");

  private Random random;

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 3", "3, 2", "4, 3"})
  void everyCommandRefusesWhatRedisRefusesInTheSameWords(long seed, String protocol) {
    random = new Random(seed);
    var specs = CommandTable.withSubcommands().stream()
        .filter(spec -> GROUPS.contains(spec.group()) && !NOT_COMPARED.contains(spec.name())
            && !spec.word().equals("help"))
        .toList();
    var commands = Stream.generate(() -> command(specs.get(random.nextInt(specs.size())))).limit(COMMANDS).toList();
    try (var redis = RedisServer.start("--slowlog-log-slower-than", "-1");
        var there = redis.connect();
        var here = SharedCluster.get().connect(0)) {
      var ours = replies(here, protocol, commands);
      var theirs = replies(there, protocol, commands);
      assertThat(ours.stream().filter(reply -> !theirs.contains(reply)).toList())
          .isEqualTo(theirs.stream().filter(reply -> !ours.contains(reply)).toList());
      assertThat(ours).hasSize(COMMANDS);
    }
  }

  private static List<String> replies(RespSocket socket, String protocol, List<List<String>> commands) {
    for (var words : List.of(List.of("FLUSHALL"), List.of("HELLO", protocol),
        List.of("MSET", "{k}a", "foobar", "{k}b", "12", "{k}n", "-5", "{k}f", "1.5"))) {
      socket.send(RespSocket.command(words.toArray(String[]::new))).readRaw();
    }
    commands.forEach(words -> socket.send(RespSocket.command(words.toArray(String[]::new))));
    // Redis calls a short string raw if it was changed in place. Torc names the encoding by the value alone.
    return IntStream.range(0, commands.size()).mapToObj(i -> i + ": " + commands.get(i) + " => " + socket.readRaw())
        .map(reply -> reply.replace("$3\r\nraw\r\n", "$6\r\nembstr\r\n"))
        // Redis 7.0 lacks the last category of ACL CAT.
        .map(reply -> reply.replaceFirst("(?s)\\*22(\r\n\\$8\r\nkeyspace\r\n.*)\\$4\r\njson\r\n", "*21$1"))
        .toList();
  }

  private List<String> command(CommandSpec spec) {
    var options = OPTION.matcher(spec.grammar()).results().map(MatchResult::group)
        .filter(option -> !OPTIONS_NOT_COMPARED.contains(option)).toList();
    var words = new ArrayList<>(Arrays.asList(inAnyCase(spec.name()).split("\\|")));
    int arguments = random.nextInt(7);
    for (int i = 0; i < arguments; i++) {
      boolean isKey = OF_ONE_SLOT.contains(spec.name())
          ? i < 2 || spec.name().equals("msetnx")
          : random.nextInt(3) == 0;
      if (i == 0 && random.nextInt(10) > 0 || isKey) {
        words.add(oneOf(KEYS));
      } else {
        words.add(options.isEmpty() || random.nextBoolean() ? oneOf(VALUES) : inAnyCase(oneOf(options)));
      }
    }
    return words;
  }

  private String inAnyCase(String word) {
    return random.nextInt(3) == 0 ? word.toLowerCase(Locale.ROOT) : word.toUpperCase(Locale.ROOT);
  }

  private String oneOf(List<String> words) {
    return words.get(random.nextInt(words.size()));
  }
}
