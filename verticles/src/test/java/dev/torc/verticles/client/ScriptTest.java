package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.script.value.Sha1;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The replies are those of Redis 7. A script is one word here, so a tab stands for each blank. */
class ScriptTest extends SharedNode {
  private static final String RELEASE = """
      if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end""";
  private static final String LIMIT = """
      local n = redis.call("incr",KEYS[1]) if n == 1 then redis.call("pexpire",KEYS[1],ARGV[1]) end return n""";

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("request.timeout", "10 s", "request.script-timeout", "500 ms"));
  }

  private static String eval(String script, String rest) {
    return "EVAL " + script.strip().replace(' ', '\t') + " " + rest;
  }

  @Test
  void aLockIsReleasedByItsHolderOnly() {
    assertThat(client.askAll("SET lock mine NX", eval(RELEASE, "1 lock other"), "GET lock",
        eval(RELEASE, "1 lock mine"), "GET lock")).containsExactly("+OK", ":0", "'mine'", ":1", "nil");
  }

  @Test
  void aLimitCountsEachRequestOnceAlsoWithManyClients() {
    var counting = new ArrayList<CompletableFuture<Void>>();
    for (int i = 0; i < 8; i++) {
      counting.add(CompletableFuture.runAsync(() -> {
        try (var own = node.connect()) {
          for (int j = 0; j < 50; j++) {
            assertThat(own.ask(eval(LIMIT, "1 limit 100000"))).startsWith(":");
          }
        }
      }));
    }
    counting.forEach(CompletableFuture::join);
    assertThat(client.ask("GET limit")).isEqualTo("'400'");
    assertThat(client.ask("PTTL limit")).matches(":[1-9]\\d+");
  }

  @Test
  void aScriptThatRaisesAnErrorWritesNothing() {
    assertThat(client.ask(eval("redis.call('set',KEYS[1],'x') error('no')", "1 raised")))
        .startsWith("-ERR user_script:1: no script: ");
    assertThat(client.ask("GET raised")).isEqualTo("nil");
    assertThat(client.ask(eval("redis.call('set',KEYS[1],'x') return redis.error_reply('MY'..string.char(32)..'no')",
        "1 raised"))).isEqualTo("-MY no");
    assertThat(client.ask("GET raised")).isEqualTo("'x'");
  }

  @Test
  void aScriptIsKnownByItsDigest() {
    var one = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    assertThat(client.askAll("SCRIPT FLUSH", "EVALSHA " + one + " 0", "SCRIPT LOAD return\t1", "SCRIPT LOAD return 1"))
        .startsWith("+OK", "-NOSCRIPT No matching script. Please use EVAL.").last().asString()
        .startsWith("-ERR wrong number of arguments");
    client.ask(eval("return 1", "0"));
    assertThat(client.askAll("EVALSHA " + one.toUpperCase(Locale.ROOT) + " 0", "SCRIPT EXISTS " + one + " x",
        "SCRIPT KILL")).containsExactly("-NOSCRIPT No matching script. Please use EVAL.", "[:0, :0]",
            "-NOTBUSY No scripts in execution right now.");
  }

  @Test
  void aPipelinedCallFindsTheScriptThatWasLoadedBeforeIt() {
    client.send("SCRIPT LOAD return\t4711", "EVALSHA 5ad930a57e49561af655385922b280bb222b5f38 0");
    assertThat(client.read(2)).containsExactly("'5ad930a57e49561af655385922b280bb222b5f38'", ":4711");
  }

  @Test
  void aPipelinedCallFindsTheScriptOfAnEarlierEval() {
    for (int i = 0; i < 5; i++) {
      var text = "local\tx=0;" + "x=x+1;".repeat(2_000) + "return\t" + i;
      var call = "EVALSHA " + Sha1.of(Bytes.of(text).array()) + " 0";
      assertThat(client.askAll("EVAL " + text + " 0", call, "MULTI", call, "EXEC"))
          .containsExactly(":" + i, ":" + i, "+OK", "+QUEUED", "[:" + i + "]");
    }
  }

  @Test
  void theExecutorDoesNotHoldAllLargeCodeOfAPipelineAtOnce() {
    var text = ("do\tlocal\ta" + ",a".repeat(199) + "\tend\t").repeat(700) + "return(7)--" + "x".repeat(250_000);
    var calls = new String[5];
    for (int i = 0; i < calls.length; i++) {
      calls[i] = "EVALSHA " + client.ask("SCRIPT LOAD " + text + i).replace("'", "") + " 0";
    }

    assertThat(client.askAll(calls)).containsOnly(":7");
  }

  @Test
  void messagesOfAScriptLeaveOnceItIsApplied() {
    try (var listener = node.connect()) {
      listener.ask("SUBSCRIBE told");
      client.ask(eval("redis.call('publish','told','never') error('no')", "1 k"));
      assertThat(client.ask(eval("return redis.call('publish','told',KEYS[1])", "1 k"))).isEqualTo(":1");
      assertThat(client.ask(eval("return redis.call('publish','told','keyless')", "0"))).isEqualTo(":1");
      assertThat(listener.read(2)).containsExactly("['message', 'told', 'k']", "['message', 'told', 'keyless']");
    }
  }

  @Test
  void theLimitsOfAScriptEndItWithoutAWrite() {
    assertThat(client.ask(eval("redis.call('set',KEYS[1],'x') while true do end", "1 endless"))).startsWith("-ERR ");
    assertThat(client.ask(eval("redis.call('set',KEYS[1],'x') local s='x' while true do s=s..s end", "1 endless")))
        .startsWith("-ERR ");
    assertThat(client.ask("GET endless")).isEqualTo("nil");
  }

  /** Strong operations that wait for a key are decided together. */
  @Test
  void anEndlessScriptLeavesOthersOnItsKeyAlone() {
    var endless = eval("redis.call('set',KEYS[1],'x') while true do end", "1 shared");
    var replies = new ArrayList<CompletableFuture<String>>();
    for (int i = 0; i < 9; i++) {
      var command = i % 3 == 0 ? endless : eval(LIMIT, "1 shared 100000");
      replies.add(CompletableFuture.supplyAsync(() -> {
        try (var own = node.connect()) {
          return own.ask(command);
        }
      }, Thread::startVirtualThread));
    }
    for (int i = 0; i < 9; i++) {
      assertThat(replies.get(i).join()).startsWith(i % 3 == 0 ? "-ERR script ran too long" : ":");
    }
    assertThat(client.ask("GET shared")).isEqualTo("'6'");
  }

  /** Together they write more than one transaction may. */
  @Test
  void scriptsThatWaitForOneKeyAreNotLimitedTogether() {
    var replies = new ArrayList<CompletableFuture<String>>();
    for (int i = 0; i < 12; i++) {
      var command = eval("redis.call('set',KEYS[2],string.rep('x',ARGV[1])) return redis.call('incr',KEYS[1])",
          "2 writers large:" + i + " 2000000");
      replies.add(CompletableFuture.supplyAsync(() -> {
        try (var own = node.connect()) {
          return own.ask(command);
        }
      }, Thread::startVirtualThread));
    }
    assertThat(replies).extracting(CompletableFuture::join).allMatch(reply -> reply.startsWith(":"));
    assertThat(client.ask("GET writers")).isEqualTo("'12'");
  }

  @Test
  void aScriptMayUseKeysThatItDoesNotDeclare() {
    assertThat(client.askAll(eval("for i=1,9 do redis.call('incrby','found'..i,i) end return 9", "0"),
        eval("return redis.call('get','found'..redis.call('get',KEYS[1]))", "1 found3"),
        eval("redis.call('rename',KEYS[1],KEYS[2]) return redis.call('mget',KEYS[1],KEYS[2])", "2 found1 found2")))
        .containsExactly(":9", "'3'", "[nil, '1']");
  }

  @Test
  void whatAScriptMayNotCallIsAnErrorOfTheCall() {
    assertThat(
        client.askAll(eval("return redis.call('subscribe','x')", "0"), eval("return redis.call('nope','x')", "0"),
            eval("return redis.call('get')", "0"),
            "EVAL_RO return\tredis.call('set',KEYS[1],1) 1 k", "EVAL return\t1 2 a", "EVAL return\t1 -1",
            "EVAL foo\tbar 0"))
        .satisfiesExactly(
            reply -> assertThat(reply).startsWith("-ERR This Redis command is not allowed from script script: "),
            reply -> assertThat(reply).startsWith("-ERR Unknown Redis command called from script script: "),
            reply -> assertThat(reply).startsWith("-ERR Wrong number of args calling Redis command from script"),
            reply -> assertThat(reply).startsWith("-ERR Write commands are not allowed from read-only scripts."),
            reply -> assertThat(reply).isEqualTo("-ERR Number of keys can't be greater than number of args"),
            reply -> assertThat(reply).isEqualTo("-ERR Number of keys can't be negative"),
            reply -> assertThat(reply).startsWith("-ERR Error compiling script (new function): user_script:1:"));
  }

  @Test
  void aReplyHasTheFormOfTheClientsProtocol() {
    var script = eval("return {1,'a',false,{ok='fine'},3.9}", "0");
    assertThat(client.ask(script)).isEqualTo("[:1, 'a', nil, +fine, :3]");
    try (RespClient three = node.connect()) {
      three.ask("HELLO 3");
      assertThat(three.ask(script)).isEqualTo("[:1, 'a', null, +fine, :3]");
      assertThat(three.ask(eval("redis.call('set',KEYS[1],1) return false", "1 k"))).isEqualTo("null");
    }
  }

  @Test
  void noMessageOfAScriptWaitsWhileTheNodeIsBehind() {
    var script = eval("redis.call('publish','c','m') redis.call('spublish','c','m') return 7", "0");
    var release = node.state().memory().published().counted(1L << 40, () -> {});
    try {
      assertThat(client.askAll(script, "MULTI", script, "EXEC")).containsExactly(":7", "+OK", "+QUEUED", "[:7]");
    } finally {
      release.run();
    }
  }
}
