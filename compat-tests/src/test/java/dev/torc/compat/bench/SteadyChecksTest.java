package dev.torc.compat.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The application runs on a Redis as on a user's cluster, while the test damages its data or its connections. */
@Tag("system")
class SteadyChecksTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String LUA_HELPERS = """
      local call = redis.call
      local function keys(name) return call('KEYS', 'steady:*:' .. name) end
      local function each(name, command, ...)
        for _, key in ipairs(keys(name)) do call(command, key, ...) end
      end
      local deep, stream, delayed = keys('deep')[1], keys('stream')[1], keys('mail:delayed')[1]
      if not (deep and stream and delayed) then return false end
      """;

  /** The script is repeated until it returns true, or until the output matches the finding. */
  private record Damage(String finding, String script) {}

  private static final List<Damage> DAMAGES = List.of(
      new Damage("job lost: \\S+:deep: \\d+:", "return call('LPOP', deep) ~= false"),
      new Damage("job twice.*:deep: \\d+:", "return call('RPUSH', deep, call('LINDEX', deep, 0)) > 0"),
      new Damage("unknown job: \\S+:deep: other", "return call('RPUSH', deep, 'other') > 0"),
      new Damage("job lost: \\S+:mail: \\d+:", "return #call('ZPOPMAX', delayed) > 0"),
      new Damage("job twice.*:mail: \\d+:", """
          local done = keys('mail:completed')[1]
          return done and call('LPUSH', (done:gsub('completed', 'wait')), call('ZPOPMIN', done)[1]) > 0"""),
      new Damage("job twice.*:stream: \\d+:", """
          local entry = call('XRANGE', stream, '-', '+')[1]
          return entry and call('XADD', stream, '*', unpack(entry[2])) ~= false"""),
      new Damage("value lost or expired early: \\S+:page:\\d+: read null", "each('page:*1', 'PEXPIRE', 1)"),
      new Damage("key not expired: \\S+:page:\\d+: read \\d+:", "each('page:*2', 'PERSIST')"),
      new Damage("key not expired: \\S+:session:", "each('session:*2', 'PERSIST')"),
      new Damage("wrong value: \\S+:session:", "each('session:*3', 'HDEL', 'token')"),
      new Damage("wrong count: \\S+:rate:", "each('rate:*', 'ZADD', 'inf', 'other')"),
      new Damage("value lost: \\S+:profile:1: read null", "each('profile:1', 'DEL')"),
      new Damage("stale or wrong value: \\S+:profile:0: read 0:.*expected \\d+0:",
          "each('profile:0', 'SET', '0:' .. string.rep('x', 198))"));

  private static SteadyRun start(RedisServer redis, String login, String options) throws IOException {
    return SteadyRun.start("--urls redis://" + login + "127.0.0.1:" + redis.port() + " --interval 1 " + options);
  }

  private static boolean holds(RespSocket socket, String script) {
    Object reply = socket.call("EVAL", LUA_HELPERS + script, "0");
    assertThat(reply).isIn(null, 1L);
    return reply != null;
  }

  @Test
  void eachDamageIsFoundWithItsKeyAndValue() throws Exception {
    try (var redis = RedisServer.start();
        var socket = redis.connect();
        var run = start(redis, "", "--minutes 100 --load 150 --ttl 2 --tolerance 0.5")) {
      var left = new ArrayList<>(DAMAGES);
      Eventually.that("all damage is done", LIMIT, () -> {
        String out = run.read("out");
        left.removeIf(it -> Pattern.compile(it.finding()).matcher(out).find() || holds(socket, it.script()));
        return left.isEmpty();
      });
      var ended = run.finish();

      assertThat(ended.exit()).as(ended.text()).isOne();
      DAMAGES.forEach(damage -> assertThat(ended.out()).containsPattern(damage.finding()));
      assertThat(socket.call("DBSIZE")).isEqualTo(0L);
    }
  }

  @Test
  void writesWithoutAReplyAreErrorsAndNoWrongResults() throws Exception {
    try (var redis = RedisServer.start();
        var socket = redis.connect();
        var run = start(redis, "", "--minutes 100 --ttl 1 --tolerance 0.3")) {
      Eventually.that("the application runs", LIMIT, () -> holds(socket, "return true"));
      socket.call("CLIENT", "PAUSE", "60000", "WRITE");
      Eventually.that("writes wait", LIMIT,
          () -> socket.call("INFO", "clients").toString().matches("(?s).*blocked_clients:\\d\\d.*"));
      socket.call("CLIENT", "KILL", "TYPE", "normal");
      socket.call("CLIENT", "UNPAUSE");
      var ended = run.finish();

      assertThat(ended.exit()).as(ended.text()).isZero();
      assertThat(ended.out()).contains("the connection was lost").containsPattern("Not available.*batch, tombstones");
    }
  }

  @Test
  void expiredKeysThatStayStoredAreOverdue() throws Exception {
    try (var redis = RedisServer.start("--enable-debug-command", "local"); var socket = redis.connect()) {
      assertThat(socket.call("DEBUG", "SET-ACTIVE-EXPIRE", "0")).isEqualTo("OK");
      try (var run = start(redis, "", "--minutes 100")) {
        Eventually.that("a minute has passed", LIMIT, () -> run.read("err").contains("overdue = 0;"));
        // Redis removes an expired key when it is read. The application never reads these.
        socket.call("EVAL", "for n = 1, 5000 do redis.call('SET', n, '', 'PX', 1) end", "0");

        Eventually.that("they are overdue", LIMIT, () -> run.read("err").matches("(?s).*overdue = [45],\\d+;.*"));
      }
    }
  }

  @Test
  void anInterruptedRunDeletesItsKeysAndTouchesNothingElse() throws Exception {
    try (var redis = RedisServer.start(); var socket = redis.connect()) {
      socket.call("ACL", "SETUSER", "app", "on", ">se@cret", "~steady:*", "+@all", "-@dangerous", "+info");
      socket.call("MSET", "page:1", "a", "steady:other:page:1", "b", "bull:mail:id", "c");
      try (var run = start(redis, "app:se%40cret@", "--minutes 100")) {
        Eventually.that("the application runs", LIMIT, () -> holds(socket, "return true"));
        Torc.signal("TERM", run.process().pid());
        var ended = run.awaitEnd();

        assertThat(ended.exit()).as(ended.text()).isEqualTo(143);
        assertThat(ended.text()).doesNotContain("cret", "WRONG");
      }
      assertThat(socket.call("ACL", "LOG")).isEqualTo(List.of());
      assertThat(socket.call("DBSIZE")).isEqualTo(3L);
      assertThat(socket.call("MGET", "page:1", "steady:other:page:1", "bull:mail:id"))
          .isEqualTo(List.of("a", "b", "c"));
    }
  }

  @ParameterizedTest
  @CsvSource({"--events fire@1, fire@1", "--events kill@31, kill@31", "--events leave@1, leave@1", "--spans 9-3, 9-3",
      "--urls none --events kill@1, kill@1", "--urls redis://app:secret@, redis://…@"})
  void aBadOptionIsNamed(String options, String value) throws Exception {
    try (var run = SteadyRun.start(options)) {
      var ended = run.awaitEnd();

      assertThat(ended.exit()).isEqualTo(2);
      assertThat(ended.err()).contains(" = " + value + " is not allowed; allowed: ");
    }
  }
}
