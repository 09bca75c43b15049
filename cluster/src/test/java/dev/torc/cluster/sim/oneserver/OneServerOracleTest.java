package dev.torc.cluster.sim.oneserver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.check.Verdict;
import dev.torc.cluster.sim.cluster.SimReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each wrong history stands beside a right one that differs from it in one detail. */
class OneServerOracleTest {
  private static final List<String> KEYS = List.of("a", "b", "{a}2");
  private static final String OK = "+OK";
  private static final String NIL = "$-1";
  private static final String UNCERTAIN = "-UNCERTAIN no answer";

  /** Its exchanges are sent and answered in the order of the calls. */
  private static final class History {
    private final List<Exchange> all = new ArrayList<>();
    private long time;

    /** Commands with a semicolon between them are a transaction. */
    List<Exchange> send(Port port, String... commands) {
      var pipeline = new ArrayList<Exchange>();
      for (var command : commands) {
        pipeline.add(new Exchange(all.size(), port, List.of(command.split("; ")), KEYS, pipeline, ++time));
      }
      all.addAll(pipeline);
      return pipeline;
    }

    History answer(List<Exchange> pipeline, String... replies) {
      for (int i = 0; i < replies.length; i++) {
        pipeline.get(i).onReply(new SimReply(replies[i]), ++time);
      }
      return this;
    }

    History call(String command, String reply) {
      return answer(send(Port.CLIENT, command), reply);
    }

    /** KEYS returns these keys. */
    History list(String... found) {
      var keys = send(Port.CLIENT, "KEYS *");
      answer(keys, "*" + found.length);
      all.remove(keys.getFirst());
      all.addAll(Listings.asReads(keys.getFirst(), keys.getFirst(), KEYS, List.of(found), all));
      return this;
    }

    void isAccepted() {
      assertThat(OneServerOracle.judge(all)).isInstanceOf(Verdict.Linearizable.class);
    }

    void isRejected() {
      assertThat(OneServerOracle.judge(all)).isInstanceOf(Verdict.NotLinearizable.class);
    }
  }

  private static History after(String command, String reply) {
    return new History().call(command, reply);
  }

  @Test
  void anAcknowledgedWriteOfEachTypeIsKept() {
    for (var write : List.of(List.of("SET a 1", OK), List.of("INCR a", ":1"), List.of("HSET a f 1", ":1"),
        List.of("RPUSH a 1", ":1"), List.of("SADD a 1", ":1"), List.of("ZADD a 1 f", ":1"),
        List.of("XADD a 1-* f 1", "$3 1-0"))) {
      after(write.getFirst(), write.getLast()).call("EXISTS a", ":1").isAccepted();
      after(write.getFirst(), write.getLast()).call("EXISTS a", ":0").isRejected();
    }
  }

  @Test
  void aReadDoesNotGoBackWhileAWriteIsUnderWay() {
    readsDuring("SET a 1").call("GET a", NIL).call("GET a", "$1 1").isAccepted();
    readsDuring("SET a 1").call("GET a", "$1 1").call("GET a", NIL).isRejected();
  }

  @Test
  void aWriteOfSeveralKeysIsOneStep() {
    for (var write : List.of("MSET a 1 b 1", "SET a 1; SET b 1", "EVAL call 0 MSET a 1 b 1")) {
      readsDuring(write).call("MGET a b", "*2 $1 1 $1 1").isAccepted();
      readsDuring(write).call("MGET a b", "*2 $1 1 " + NIL).isRejected();
      readsDuring(write).call("GET a", "$1 1").call("GET b", NIL).isRejected();
    }
  }

  private static History readsDuring(String write) {
    var history = new History();
    history.send(Port.CLIENT, write);
    return history;
  }

  @Test
  void ofTwoRacingAdditionsOnlyOneIsNew() {
    racingAdditions(":0", ":1").isAccepted();
    racingAdditions(":1", ":1").isRejected();
  }

  private static History racingAdditions(String first, String second) {
    var history = new History();
    var one = history.send(Port.CLIENT, "SADD a f");
    return history.call("SADD a f", second).answer(one, first);
  }

  @Test
  void theClientPortKeepsTheOrderOfAllKeys() {
    flagAndData(Port.CLIENT, "b", "*2 $4 data " + NIL).isAccepted();
    flagAndData(Port.CLIENT, "b", "*2 " + NIL + " $4 flag").isRejected();
  }

  @Test
  void theClusterPortKeepsTheOrderWithinASlot() {
    flagAndData(Port.CLUSTER, "b", "*2 " + NIL + " $4 flag").isAccepted();
    flagAndData(Port.CLUSTER, "{a}2", "*2 " + NIL + " $4 flag").isRejected();
  }

  private static History flagAndData(Port port, String flag, String seen) {
    var history = new History();
    var pipeline = history.send(port, "SET a data", "SET " + flag + " flag");
    return history.call("MGET a " + flag, seen).answer(pipeline, OK, OK);
  }

  @Test
  void pipelinedReadsKeepTheirOrder() {
    pipelinedReads("$1 1", "$1 1").isAccepted();
    pipelinedReads("$1 1", NIL).isRejected();
  }

  private static History pipelinedReads(String... replies) {
    var history = readsDuring("MSET a 1 b 1");
    return history.answer(history.send(Port.CLIENT, "GET a", "GET b"), replies);
  }

  @Test
  void aRefusedWriteNeverTakesEffect() {
    for (var error : List.of("-NOREPLICAS too few", "-TRYAGAIN locked", "-CLUSTERDOWN too few", "-BUSY queue")) {
      after("SET a 1", error).call("GET a", NIL).isAccepted();
      after("SET a 1", error).call("GET a", NIL).call("GET a", "$1 1").isRejected();
    }
  }

  @Test
  void eachOtherErrorMustBeThatOfRedis() {
    var wrongType = "-WRONGTYPE Operation against a key holding the wrong kind of value";
    after("SADD a f", ":1").call("GET a", wrongType).isAccepted();
    after("SET a 1", OK).call("GET a", wrongType).isRejected();
    after("SET a 1", "-ERR fault of the node").isRejected();
  }

  @Test
  void anUncertainWriteTakesEffectLaterOrNever() {
    after("SET a 1", UNCERTAIN).call("GET a", NIL).isAccepted();
    after("SET a 1", UNCERTAIN).call("SET a 2", OK).call("GET a", "$1 1").isAccepted();
    after("GET a", "$1 1").call("SET a 1", UNCERTAIN).isRejected();
  }

  @Test
  void anUncertainWriteTakesEffectAtMostOnce() {
    after("INCR a", UNCERTAIN).call("GET a", "$1 1").isAccepted();
    after("INCR a", UNCERTAIN).call("GET a", "$1 2").isRejected();
    after("SET a 1", UNCERTAIN).call("GET a", "$1 1").call("SET a 2", OK).call("GET a", "$1 1").isRejected();
  }

  @Test
  void anUncertainWriteMayFollowLaterCommandsButPrecedesNoEarlierOne() {
    pipeline(UNCERTAIN, OK).call("GET a", "$1 1").isAccepted();
    var history = new History();
    history.answer(history.send(Port.CLIENT, "GET a", "SET a 1"), "$1 1", UNCERTAIN).isRejected();
  }

  @Test
  void aCommandWithoutAResultDoesNotLoosenTheOrderOfTheOthers() {
    pipeline(OK, UNCERTAIN, OK).call("GET a", "$1 3").isAccepted();
    pipeline(OK, UNCERTAIN, OK).call("GET a", "$1 1").isRejected();
  }

  @Test
  void aListingReflectsEachAcknowledgedWrite() {
    after("MSET a 1 b 1", OK).call("DEL a", ":1").list("b").isAccepted();
    after("MSET a 1 b 1", OK).call("DEL a", ":1").list("a", "b").isRejected();
    after("MSET a 1 b 1", OK).call("DEL a", ":1").list().isRejected();
  }

  @Test
  void aListingIsNotOneStepButShowsNoRefusedWrite() {
    readsDuring("MSET a 1 b 1").call("GET a", "$1 1").list("b").isAccepted();
    after("MSET a 1 b 1", "-NOREPLICAS too few").list("b").isRejected();
  }

  /** Sets the key to 1, 2, and so on. */
  private static History pipeline(String... replies) {
    var history = new History();
    var commands = new String[replies.length];
    Arrays.setAll(commands, place -> "SET a " + (place + 1));
    return history.answer(history.send(Port.CLIENT, commands), replies);
  }
}
