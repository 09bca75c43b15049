package dev.torc.commands.program;

import static dev.torc.commands.program.Executing.multi;
import static dev.torc.commands.program.Executing.split;
import static dev.torc.commands.program.Executing.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespVersion;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramRunnerTest {
  /** Compiled, it takes more than half of the limit. */
  private static final String LARGE_CODE = ("do local a" + ",a".repeat(199) + " end ").repeat(900);

  private final Executing node = new Executing();

  // ---- requests

  @Test
  void programsRunInTheirOrderAndFailByThemselves() {
    var results = node.runAll(words("RPUSH l a"), words("INCR l"), node.script("redis.call('del', 'l') error('no')"),
        words("LPOP l"));

    assertThat(results).extracting(Executing::text).satisfiesExactly(it -> assertThat(it).isEqualTo(":1"),
        it -> assertThat(it).startsWith("-WRONGTYPE"), it -> assertThat(it).startsWith("-ERR user_script:1: no"),
        it -> assertThat(it).isEqualTo("$1 a"));
  }

  @Test
  void eachProgramHasItsOwnDatabaseAndVersion() {
    var get = words("GET k");
    var results = node.run(List.of(Program.of(0, multi(words("SELECT 3"), words("SET k v"))), Program.of(3, get),
        Program.of(0, get), new Program(RespVersion.RESP3, 0, Program.UNRESTRICTED, get)));

    assertThat(results).extracting(Executing::text).containsExactly("*2 +OK +OK", "$1 v", "$-1", "_");
  }

  @Test
  void aRequestStopsAfterTheProgramAtWhichItsWritesOrRepliesPassOneMegabyte() {
    assertThat(node.runAll(words("SETRANGE a 600000 x"), words("SETRANGE b 600000 x"), words("INCR n"))).hasSize(2);
    assertThat(node.runAll(words("GET a"), words("GET b"), words("INCR n"))).hasSize(2);
    assertThat(node.ask("EXISTS n")).isEqualTo(":0");
  }

  @Test
  void aRequestStopsAfterASlowProgram() {
    node.stepNanos = 30_000_000;

    assertThat(node.runAll(words("INCR n"), words("INCR n"), words("INCR n"))).hasSize(2);
  }

  @Test
  void waitsForACoreEndARequestOnlyAfterAQuarterOfASecond() {
    node.stepNanos = 90_000_000;
    node.waitedNanos = 10 * node.stepNanos;

    assertThat(node.runAll(words("INCR n"), words("INCR n"), words("INCR n"), words("INCR n"))).hasSize(3);
  }

  @Test
  void nothingRunsIfTheTextOfAnyScriptIsMissing() {
    var call = node.script("return 1");
    node.texts.clear();

    assertThat(node.runAll(words("INCR n"), multi(call))).isEmpty();
    assertThat(node.ask("EXISTS n")).isEqualTo(":0");
  }

  @Test
  void aMissPassesThroughProtectedCallsAndIsNoFault() {
    node.keyspace = (Keyspace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Keyspace.class},
        (proxy, method, arguments) -> {
          if (method.getName().equals("root")) {
            throw new Unavailable();
          }
          return method.invoke(node.memory, arguments);
        });

    assertThatThrownBy(() -> node.run(node.script("pcall(function() redis.pcall('get', 'k') end)")))
        .isInstanceOf(Unavailable.class);
    assertThat(node.faults).isEmpty();
  }

  @Test
  void aFaultEndsOnlyItsProgramWhichWritesNothing() {
    var results = node.runAll(node.script("redis.call('set', 'k', 1) redis.log(3, 'breaks')"), words("EXISTS k"));

    assertThat(Executing.text(results.getFirst())).startsWith("-ERR fault of the node").endsWith("nothing was written");
    assertThat(Executing.text(results.getLast())).isEqualTo(":0");
    assertThat(node.faults).hasSize(1);
  }

  @Test
  void bytesThatAreCutOffAreRefused() {
    var whole = new ProgramRequest(1, -1, EventClasses.NONE,
        List.of(Program.of(2, multi(words("GET k"), node.script("return 1"), new Program.Later()))), node.texts,
        List.of(), List.of(), false);

    assertThat(ProgramRequest.decode(whole.encoded())).isEqualTo(whole);
    for (int size = 0; size < whole.encoded().size(); size++) {
      var part = whole.encoded().slice(0, size);
      assertThatThrownBy(() -> ProgramRequest.decode(part)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  // ---- scripts

  @Test
  void timeAndChanceDifferBetweenProgramsAndStayIfTheRequestRunsAgain() {
    var time = node.script("return redis.call('time')");
    var chance = node.script("return math.random(1e9)");
    var first = node.runAll(time, time, chance, chance).stream().map(Executing::text).toList();
    node.nowMillis += 100;

    assertThat(first).startsWith("*2 $1 7 $1 1", "*2 $1 7 $1 2").doesNotHaveDuplicates();
    assertThat(node.runAll(time, time, chance, chance)).extracting(Executing::text).isEqualTo(first);
    node.seed++;
    assertThat(first).doesNotContain(node.ask(chance));
  }

  /** With seeds of 32 bits, about ten of these tokens would be repeated. */
  @Test
  void manyScriptsMakeDifferentRandomTokens() {
    var token = node.script("return {math.random(1e9), math.random(1e9), math.random(1e9)}");
    var calls = Collections.nCopies(1_000, Program.of(0, token));
    var tokens = new HashSet<Bytes>();
    for (int request = 0; request < 300; request++) {
      node.seed++;
      node.run(calls).forEach(result -> tokens.add(result.reply()));
    }

    assertThat(300_000 - tokens.size()).as("repeated tokens").isZero();
  }

  @Test
  void aScriptListsKeysWithItsOwnWrites() {
    node.ask("SET gone 1 PX 5");
    node.nowMillis += 5;

    assertThat(node.ask(node.script("""
        redis.call('del', 'gone') redis.call('set', 'own', 1)
        return {redis.call('keys', '*'), redis.call('scan', 0)[2], redis.call('dbsize'), redis.call('randomkey'),
          redis.call('info', 'server')}""")))
        .isEqualTo("*5 *1 $3 own *1 $3 own :1 $3 own $14 about [server]");
  }

  @Test
  void aScriptThatRaisesTakesBackItsWritesEventsAndMessagesOnly() {
    node.events = "KA";
    var result = node.run(multi(words("HSET h a 1"),
        node.script("redis.call('hset', 'h', 'a', 2, 'b', 3) redis.call('del', 'h') redis.call('publish', 'c', 'no') "
            + "redis.call('select', 1) error('no')"),
        node.script("redis.call('publish', 'c', 'yes')"), words("HGETALL h")));

    assertThat(Executing.text(result)).endsWith("$-1 *2 $1 a $1 1");
    assertThat(result.events()).extracting(KeyspaceEvent::name).containsExactly("hset");
    assertThat(result.messages()).extracting(it -> it.step() + it.publish().message().text()).containsExactly("2yes");
  }

  @Test
  void aDenialIsReportedAlthoughItsScriptFails() {
    node.users = UserTable.OPEN.with(Bytes.of("shop"), split("on ~cart:* +@all"));
    var result = node.run(List.of(new Program(RespVersion.RESP2, 0, Optional.of(Bytes.of("shop")),
        node.script("redis.call('set', 'cart:1', 1) redis.call('get', 'secret')")))).getFirst();

    assertThat(Executing.text(result)).startsWith("-ERR ACL failure in script");
    assertThat(result.denials()).containsExactly(new ProgramResult.Denied(Denial.Subject.KEY, Bytes.of("secret")));
    assertThat(node.ask("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void aStatusKeepsBytesThatAreNoText() {
    assertThat(node.run(node.script("return {ok = '\\255\\r\\n'}")).reply().array())
        .containsExactly('+', -1, ' ', ' ', '\r', '\n');
  }

  @Test
  void repliesOfUnusualFormAreThoseOfRedis() {
    var calls = Stream.of("#!lua flags=\nreturn 1", "return {big_number = '1\\r\\n2'}",
        "return {verbatim_string = {format = 't', string = 'x'}}").map(node::script);

    assertThat(node.run(calls.map(call -> new Program(RespVersion.RESP3, 0, Program.UNRESTRICTED, call)).toList()))
        .extracting(it -> it.reply().text()).containsExactly(":1\r\n", "(1  2\r\n", "=5\r\nt  :x\r\n");
  }

  // ---- limits

  @ParameterizedTest
  @ValueSource(strings = {"while true do end", "while true do redis.pcall('get', 'k') end",
      "string.find(string.rep('a', 1e6), '[' .. string.rep('b', 1e5) .. 'a]*c')"})
  void aScriptEndsWithItsTimeOrAtAKill(String endless) {
    var call = node.script("redis.call('set', 'k', 1) " + endless);
    node.isKilled = true;
    assertThat(node.ask(call)).startsWith("-ERR Script killed by user");

    node.isKilled = false;
    node.stepNanos = 10_000_000;
    assertThat(node.ask(call)).startsWith("-ERR script ran too long");
    assertThat(node.ask(multi(words("INCR n"), call))).endsWith("none of its commands was applied");
    assertThat(node.ask("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void theTimeThatAScriptWaitsDoesNotCount() {
    var call = node.script("for i = 1, 1e5 do end return 1");
    node.stepNanos = 600_000_000;
    assertThat(node.ask(call)).startsWith("-ERR script ran too long");

    node.waitedNanos = 1_000 * node.stepNanos;
    assertThat(node.ask(call)).isEqualTo(":1");
    assertThat(node.ask(node.script("while true do end"))).startsWith("-ERR script ran too long");
  }

  @ParameterizedTest
  @ValueSource(strings = {"for i = 1, 100 do redis.pcall('setrange', 'k' .. i, 1e7, 'x') end",
      "for i = 1, 2e5 do redis.call('sadd', 'k', i) end", "redis.call('set', 'k', string.rep('x', 11e6))",
      "redis.call('set', 'k', 1) local s = string.rep('x', 1e6) while true do redis.call('publish', 'c', s) end",
      "redis.call('set', 'k', 1) local s, t = string.rep('x', 1e6), {} for i = 1, 1000 do t[i] = s end return t"})
  void aScriptAboveALimitWritesNothing(String script) {
    var result = node.run(node.script(script));

    assertThat(Executing.text(result)).startsWith("-ERR ");
    assertThat(result.messages()).isEmpty();
    assertThat(node.ask("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void longNamesOfFewKeysCountInTheLimitOfAProgram() {
    node.keyspace = (Keyspace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Keyspace.class},
        (proxy, method, arguments) -> switch (method.getName()) {
          case "keyNameBytes", "heldBytes" -> ProgramLimits.MOST_WRITTEN_BYTES + 1;
          default -> method.invoke(node.memory, arguments);
        });

    assertThat(node.ask(node.script("return redis.pcall('get', 'k')"))).contains("needs more than");
    assertThat(node.ask(multi(words("GET k")))).contains("needs more than");
  }

  @Test
  void theRepliesOfATransactionCountWhileTheyGrow() {
    node.ask("SETRANGE v 999999 x");
    var steps = new ArrayList<Program.Step>(Collections.nCopies(6_000, words("GET v")));
    steps.addFirst(words("INCR n"));

    assertThat(node.ask(new Program.Transaction(List.of(), steps))).startsWith("-ERR the command needs more than")
        .endsWith("nothing was written");
    assertThat(node.ask("EXISTS n")).isEqualTo(":0");
  }

  @Test
  void aTransactionAppliesNothingIfOneStepReachesALimit() {
    node.ask("SETRANGE v 999999 x");

    for (var step : List.<Program.Step>of(words("MGET" + " v".repeat(20)), node.script("return ('x'):rep(1e9)"),
        words("SETRANGE w 11000000 x"), words("SETBIT w 99000000 1"),
        node.script("return redis.call('mget'" + ", 'v'".repeat(20) + ")"),
        node.script("redis.call('set', 'w', ('x'):rep(11e6))"), node.script("redis.call('incr', ('k'):rep(2e3))"))) {
      assertThat(node.ask(multi(words("INCR n"), step, words("DEL v")))).startsWith("-ERR ")
          .endsWith("nothing was written");
      assertThat(node.ask("EXISTS n")).isEqualTo(":0");
      assertThat(node.ask("EXISTS v")).isEqualTo(":1");
    }
  }

  @Test
  void aLimitThatAScriptCatchesFailsNoTransaction() {
    var catching = node.script("redis.pcall('setbit', 'w', 99000000, 1) return 7");

    assertThat(node.ask(multi(catching, words("SETBIT w x 1"), words("INCR n")))).startsWith("*3 :7 -ERR bit");
    assertThat(node.ask("EXISTS n")).isEqualTo(":1");
  }

  @Test
  void aSingleCommandIsLimitedOnlyByBytesAndIsMarkedAboveThem() {
    var add = Stream.concat(split("SADD s").stream(),
        IntStream.rangeClosed(0, ProgramLimits.MOST_RECORDS).mapToObj(i -> Bytes.of("m" + i))).toList();
    assertThat(node.ask(multi(new Program.Words(add)))).contains("the 100000 keys and elements");
    assertThat(node.ask(new Program.Words(add))).isEqualTo(":100001");

    var value = Bytes.of(new byte[Executing.MAX_VALUE_BYTES]);
    node.ask(new Program.Words(List.of(Bytes.of("RPUSH"), Bytes.of("l"), value, value)));
    assertThat(node.runAll(words("RENAME l other"), words("DEL l"))).singleElement().matches(ProgramResult::isTooLarge);
    assertThat(node.ask("LLEN l")).isEqualTo(":2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"return #string.rep('x', 8e6)", "return redis.call('setrange', 'k', 7999999, 'x')"})
  void aRequestThatMayHaveEndedAnExecutorGetsLittleMemory(String script) {
    var call = node.script("redis.call('set', 'k', 1) " + script);
    node.mostBytes = 4 << 20;
    assertThat(node.ask(call)).startsWith("-TRYAGAIN").endsWith("nothing was written");
    assertThat(node.ask("EXISTS k")).isEqualTo(":0");
    assertThat(node.ask(node.script("return 7"))).isEqualTo(":7");

    node.mostBytes = ProgramRunner.ANY_BYTES;
    assertThat(node.ask(call)).isEqualTo(":8000000");
  }

  @Test
  void aTransactionAppliesNothingIfTheNodeCannotStartItsScript() {
    var ofStranger = new Program(RespVersion.RESP2, 0, Optional.of(Bytes.of("new")),
        multi(words("INCR n"), node.script("return 1")));

    assertThat(Executing.text(node.run(List.of(ofStranger)).getFirst())).startsWith("-TRYAGAIN");
    assertThat(node.ask(multi(words("INCR n"), node.script(LARGE_CODE), node.script(LARGE_CODE + "return"))))
        .startsWith("-ERR the compiled code needs more than");
    assertThat(node.ask("EXISTS n")).isEqualTo(":0");
  }

  @Test
  void versionsOfALibraryThatTheNodeLacksShareTheLimitOfCode() {
    var text = "#!lua name=a\nredis.register_function('f', function() " + LARGE_CODE + "return 7 end) --";
    var first = new Program.Call(node.script(text + 1).sha1(), "f", false, List.of(), List.of());
    var second = new Program.Call(node.script(text + 2).sha1(), "f", false, List.of(), List.of());

    assertThat(node.ask(multi(first, first))).isEqualTo("*2 :7 :7");
    assertThat(node.ask(multi(first, second))).startsWith("-ERR the compiled code needs more than");
  }

  @Test
  void noScriptOutlastsAFullHeap() {
    node.lacksMemory = true;
    var script = node.script("while true do pcall(redis.pcall, 'incr', 'n') end");

    assertThat(node.ask(multi(words("INCR n"), script))).contains("nearly full");
    assertThat(node.ask("EXISTS n")).isEqualTo(":0");
  }

  // ---- WATCH

  @ParameterizedTest
  @CsvSource({"SET k 1, 0, GET k, true", "SET k 1, 0, SET k 1, false", "HSET k f 1, 0, HSET k f 2, false",
      "SADD k m, 0, SADD k m, true", "SET k 1 PX 15, 0, PING, false", "SET k 1 PX 5, 5, GET k, true",
      "SET k 1 PX 5, 5, SET k 2, false", "PING, 0, RPUSH k i, false", "SET k 1, 0, FLUSHALL, false",
      "HSETEX k PX 5 FIELDS 1 f 1, 0, PING, false", "HSETEX k PX 5 FIELDS 1 f 1, 5, HLEN k, true"})
  void aTransactionRunsUnlessItsWatchedKeyWasWrittenOrHasExpired(String before, long millis, String between,
      boolean runs) {
    node.ask(before);
    node.nowMillis += millis;
    long fingerprint = node.run(new Program.Watch(split("k"))).fingerprints().getFirst();
    node.ask(between);
    node.nowMillis += 20;
    var watched = new Program.Watched(new KeyName(0, Bytes.of("k")), fingerprint);

    assertThat(node.ask(new Program.Transaction(List.of(watched), List.of(words("INCR n")))))
        .isEqualTo(runs ? "*1 :1" : "*-1");
  }

  // ---- events and blocking commands

  @Test
  void onlyWantedEventsAreReportedAndThoseThatWakeClients() {
    var all = multi(words("SET s 1"), words("RPUSH l i"), words("LPOP l"));
    assertThat(node.run(all).events()).extracting(KeyspaceEvent::name).containsExactly("rpush");

    node.events = "Eg";
    assertThat(node.run(all).events()).extracting(KeyspaceEvent::name).containsExactly("rpush", "del");
  }

  @Test
  void aBlockedCommandPassesOverAKeyThatHasGotAnotherType() {
    node.runAll(words("SET first 1"), words("RPUSH second a b"));

    assertThat(node.ask("BLPOP first second 0")).startsWith("-WRONGTYPE");
    assertThat(node.ask(new Program.Retry(split("BLMOVE first second LEFT LEFT 0")))).isEqualTo("*-1");
    assertThat(node.ask(new Program.Retry(split("BLMOVE second first LEFT LEFT 0")))).startsWith("-WRONGTYPE");
    assertThat(node.run(new Program.Retry(split("BLPOP first second 0"))).events()).extracting(KeyspaceEvent::name)
        .containsExactly("lpop");
  }

  @Test
  void findingAKeyRemovesWhatHasExpired() {
    node.ask("HSETEX h PX 5 FIELDS 1 f 1");
    node.nowMillis += 5;
    node.events = "KA";

    assertThat(node.run(new Program.Find(Bytes.of("h"))).events()).extracting(KeyspaceEvent::name)
        .containsExactly("hexpired", "del");
    assertThat(node.ask("DBSIZE")).isEqualTo(":0");
  }
}
