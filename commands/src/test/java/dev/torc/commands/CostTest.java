package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.CachingKeyspace;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.MemoryKeyspace;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The elements that a command reads follow its answer, and not the size of the collection. */
class CostTest {
  private static final int SIZE = 5_000;
  private static final MemoryKeyspace KEYS = new MemoryKeyspace();

  private long touched;

  @BeforeAll
  static void fill() {
    var model = new Model(KEYS);
    List.of("HSET h f# v", "SADD s m#", "ZADD z # m#", "ZADD ranked # m#", "ZADD lex 0 m#", "RPUSH l i#",
        "RPUSH capped i#")
        .forEach(line -> model.repeat(SIZE, line));
    model.repeat(SIZE, "XADD x 1-* f v");
    model.execute("XGROUP CREATE x g 0");
    model.execute("XREADGROUP GROUP g c COUNT 4000 STREAMS x >");
    IntStream.range(0, SIZE).forEach(i -> model.execute("GEOADD places " + i % 100 + " " + i / 100 + " p" + i));
    model.execute("SADD few m10 m11 other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"HGET h f7", "HSET h new v", "HLEN h", "HRANDFIELD h 2", "HSCAN h 0", "SPOP s", "SCARD s",
      "SRANDMEMBER s -2", "SINTER s few", "SINTERCARD 2 s few", "SDIFF few s", "ZINTER 2 z few", "ZDIFF 2 few z",
      "ZRANGE z -3 -1", "ZREVRANGE z 0 2", "ZRANGEBYSCORE z 2500 +inf LIMIT 0 3", "ZREVRANGEBYSCORE z 2500 2498",
      "ZRANGEBYLEX lex [m25 + LIMIT 0 3", "ZREMRANGEBYRANK z 0 0", "ZREMRANGEBYSCORE z 3000 3001", "ZPOPMAX z 2",
      "ZRANDMEMBER z", "LINDEX l -2", "LRANGE l -3 -1", "LPUSH l x", "RPOP l", "LPOS l i3", "LREM l 1 i5",
      "LINSERT l AFTER i2 x", "LSET l -1 x", "LTRIM capped 0 4997", "LMOVE l l RIGHT LEFT", "MEMORY USAGE few",
      "XADD x MAXLEN 4999 * f v", "XRANGE x 1-2000 + COUNT 3", "XREVRANGE x + - COUNT 3",
      "XREADGROUP GROUP g d COUNT 3 STREAMS x >", "XACK x g 1-3000", "XPENDING x g", "XAUTOCLAIM x g d 0 1-500 COUNT 3",
      "XINFO STREAM x", "XINFO GROUPS x", "GEOSEARCH places FROMLONLAT 50 25 BYRADIUS 120 km"})
  void aShortAnswerReadsFewElements(String command) {
    assertThat(new Model(counting()).ask(command)).doesNotStartWith("-");
    assertThat(touched).isBetween(1L, 60L);
  }

  @ParameterizedTest
  @CsvSource({"ZRANK ranked m4990, 4990", "ZREVRANK ranked m9, 4990", "ZRANK ranked m9, 9",
      "ZCOUNT ranked 2500 2509, 10",
      "ZCOUNT ranked 10 4989, 4980", "ZCOUNT ranked -inf +inf, 5000", "ZCOUNT ranked 9 3, 0"})
  void aRankOrCountWalksOnlyTheSmallerSide(String command, String answer) {
    assertThat(new Model(counting()).ask(command)).isEqualTo(answer);
    assertThat(touched).isLessThan(SIZE / 4);
  }

  @Test
  void aCountInTheMiddleIsExact() {
    var model = new Model(KEYS);
    for (int width = 0; width < 4_000; width += 64) {
      assertThat(model.ask("ZCOUNT ranked 777 (" + (777 + width))).isEqualTo(Integer.toString(width));
    }
  }

  /** Each listing of a batch begins by passing the elements that the batch has removed. */
  @ParameterizedTest
  @ValueSource(strings = {"LPOP l", "ZPOPMAX z", "LSET l # x", "LREM l 1 #", "ZREMRANGEBYSCORE z -inf #"})
  void aLoopBeginsFewListings(String command) {
    var keys = new MemoryKeyspace();
    Stream.of("RPUSH l #", "ZADD z # #").forEach(line -> new Model(keys).repeat(1_000, line));
    new Model(new CachingKeyspace((Keyspace) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {Keyspace.class}, (proxy, method, arguments) -> {
          touched += method.getReturnType() == Stream.class ? 1 : 0;
          return method.invoke(keys, arguments);
        }))).repeat(1_000, command);
    assertThat(touched).isBetween(1L, 40L);
  }

  @ParameterizedTest
  @CsvSource({"HSET k # ~, HSCAN, 2", "SADD k #~, SSCAN, 1", "ZADD k 1 #~, ZSCAN, 2"})
  void onlyShortElementsAreScannedAtOnce(String adding, String scan, int wordsOfEach) {
    for (int bytes : List.of(60, 70)) {
      var model = new Model();
      model.repeat(400, adding.replace("~", "x".repeat(bytes)));
      assertThat(Model.words(model.execute(scan + " k 0 COUNT 10"))).hasSize(1 + wordsOfEach * (bytes < 64 ? 400 : 10));
    }
  }

  @Test
  void aWholeCollectionIsCounted() {
    new Model(counting()).execute("ZRANGE lex 0 -1");
    assertThat(touched).isGreaterThanOrEqualTo(SIZE);
  }

  /** Counts each call, and each element that is listed or skipped. */
  private Keyspace counting() {
    return (Keyspace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Keyspace.class},
        (proxy, method, arguments) -> {
          touched += method.getReturnType() == Stream.class ? 1 + (long) arguments[arguments.length - 1] : 1;
          var result = method.invoke(KEYS, arguments);
          touched += method.getName().equals("countBetween") ? (int) result : 0;
          if (result instanceof Keyspace.Page<?> page) {
            touched += page.items().size();
          }
          return result instanceof Stream<?> elements ? elements.peek(element -> touched++) : result;
        });
  }
}
