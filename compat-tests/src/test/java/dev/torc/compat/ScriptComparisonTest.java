package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.RedisServer;
import dev.torc.compat.resp.RawReply;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.ScriptTable;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.Script;
import dev.torc.script.ScriptException;
import dev.torc.script.ScriptInput;
import dev.torc.script.host.ScriptHost;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A script gives the same reply in a real Redis and in the module {@code script}, byte by byte. The module's commands
 * run on a second Redis server.
 */
@Tag("system")
class ScriptComparisonTest {
  private static final List<String> KEYS = List.of("a", "b");
  private static final List<String> ARGUMENTS = List.of("10", "abc", "", "3.0", " 0x1F ");
  private static final int RANDOM_SCRIPTS = 1000;
  private static final int MEMORY_BYTES = 64 << 20;

  private static RedisServer redis;
  private static RedisServer store;

  /** Runs the commands of scripts. */
  private record Commands(RespSocket two, RespSocket three) implements ScriptHost {
    /** The words that give a reply with another structure in RESP3. All other replies differ only in their types. */
    private static final Bytes WITH_SCORES = Bytes.of("WITHSCORES");

    private String raw(List<Bytes> words, RespVersion version) {
      var socket = version == RespVersion.RESP2 && words.contains(WITH_SCORES) ? two : three;
      var texts = words.stream().map(word -> new String(word.array(), StandardCharsets.ISO_8859_1));
      return socket.send(RespSocket.command(texts.toArray(String[]::new))).readRaw();
    }

    /** Redis has texts of its own for the mistakes of a script. */
    @Override
    public RespValue call(List<Bytes> words, RespVersion version) {
      var raw = raw(words, version);
      if (raw.startsWith("-ERR unknown command")) {
        return RespValue.error("ERR Unknown Redis command called from script");
      }
      if (raw.startsWith("-ERR wrong number of arguments")) {
        return RespValue.error("ERR Wrong number of args calling Redis command from script");
      }
      return RawReply.parse(raw);
    }

    @Override
    public Optional<Boolean> mayCall(List<Bytes> words) {
      var info = raw(List.of(Bytes.of("COMMAND"), Bytes.of("INFO"), words.getFirst()), RespVersion.RESP3);
      return info.startsWith("*1\r\n*-1") || info.startsWith("*1\r\n_") ? Optional.empty() : Optional.of(true);
    }

    @Override
    public void log(int level, Bytes message) {
      // Redis writes it to its log, which no reply shows.
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public boolean isOver() { return false; }
  }

  @BeforeAll
  static void start() {
    redis = RedisServer.start();
    store = RedisServer.start();
  }

  @AfterAll
  static void stop() {
    redis.close();
    store.close();
  }

  @ParameterizedTest
  @EnumSource(RespVersion.class)
  void theScriptsOfTheTableGiveTheSameReplies(RespVersion version) {
    assertThat(ScriptTable.scripts()).hasSizeGreaterThan(400);
    assertSame(ScriptTable.scripts(), version);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void randomExpressionsGiveTheSameReplies(long seed) {
    assertSame(Stream.generate(new RandomLua(seed)::script).limit(RANDOM_SCRIPTS).toList(), RespVersion.RESP2);
  }

  private static void assertSame(List<String> scripts, RespVersion version) {
    try (var there = redis.connect(); var here = store.connect(); var old = store.connect()) {
      there.send(RespSocket.command("HELLO", Integer.toString(version.number()))).readRaw();
      here.send(RespSocket.command("HELLO", "3")).readRaw();
      var theirs = new ArrayList<String>();
      var ours = new ArrayList<String>();
      for (var script : scripts) {
        there.call("FLUSHALL");
        here.call("FLUSHALL");
        var reply = there.send(RespSocket.command(evaluation(script))).readRaw();
        var own = RawReply.write(run(script, new Commands(old, here)), version);
        if (!reply.equals(own)) {
          theirs.add(script + "\n=> " + reply);
          ours.add(script + "\n=> " + own);
        }
      }
      assertThat(ours).isEqualTo(theirs);
    }
  }

  private static String[] evaluation(String script) {
    return Stream.of(Stream.of("EVAL", script, Integer.toString(KEYS.size())), KEYS.stream(), ARGUMENTS.stream())
        .flatMap(words -> words).toArray(String[]::new);
  }

  private static RespValue run(String script, ScriptHost host) {
    try {
      var input = new ScriptInput(bytes(KEYS), bytes(ARGUMENTS), ScriptInput.FIRST_SEED, MEMORY_BYTES);
      return Script.compile(Bytes.of(script.getBytes(StandardCharsets.ISO_8859_1))).run(input, host).reply();
    } catch (ScriptException error) {
      return RespValue.error(error.getMessage());
    }
  }

  private static List<Bytes> bytes(List<String> words) {
    return words.stream().map(Bytes::of).toList();
  }
}
