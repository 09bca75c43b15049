package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.CachingKeyspace;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.MemoryKeyspace;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request with many commands must answer as it would without a cache. */
class CachingKeyspaceTest {
  private static final List<String> FORMS = List.of("""
      LSET l ? ?;LSET l -? ?;LINDEX l ?;LINDEX l -?;LRANGE l ? ?;LPOP l;RPOP l;LPUSH l ? ?;RPUSH l ? ?;LREM l -1 ?;\
      LINSERT l AFTER ? ?;LTRIM l 1 -1;RPOPLPUSH l l;ZADD z ? ? ? ?;ZINCRBY z 3 ?;ZREM z ?;ZPOPMIN z;ZRANK z ?;\
      ZRANGE z ? ?;ZREVRANGE z ? ?;ZRANGEBYSCORE z ? +inf LIMIT ? 2;ZREVRANGEBYSCORE z (? ?;ZREMRANGEBYRANK z 2 2;\
      XADD x 1-* f ?;XADD x MAXLEN 1? 1-* f ?;XDEL x 1-?;XRANGE x 1-? + COUNT 3;XREVRANGE x + - COUNT ?""".split(";"));

  @ParameterizedTest
  @ValueSource(ints = {3, 30, 700})
  void randomCommandsAndRollbacksAnswerAsWithoutIt(int size) {
    var random = new Random(size);
    var keyspaces = List.of(new MemoryKeyspace(), new CachingKeyspace(new MemoryKeyspace()));
    var models = keyspaces.stream().map(Model::new).toList();
    Stream.of("RPUSH l #", "ZADD z # #", "XADD x 1-* f #")
        .forEach(it -> models.forEach(model -> model.repeat(size, it)));
    for (int i = 0; i < 4_000; i++) {
      var line = Pattern.compile("\\?").matcher(FORMS.get(random.nextInt(FORMS.size())))
          .replaceAll(place -> Integer.toString(random.nextInt(size)));
      var savepoints = keyspaces.stream().map(Keyspace::savepoint).toList();
      assertThat(models.getLast().execute(line)).as("%d: %s", i, line).isEqualTo(models.getFirst().execute(line));
      if (random.nextInt(40) == 0) {
        IntStream.range(0, 2).forEach(each -> keyspaces.get(each).rollBack(savepoints.get(each)));
      }
    }
  }

  @Test
  void aListThatIsLargerThanTheCacheIsReadWhole() {
    var model = new Model(new CachingKeyspace(new MemoryKeyspace()));
    model.repeat(200, "RPUSH l " + "x".repeat(50_000) + " #");
    for (int i = 0; i < 200; i++) {
      assertThat(model.ask("LINDEX l " + (2 * i + 1))).isEqualTo(Integer.toString(i));
    }
    assertThat(model.ask("LPOS l 0 RANK -1")).isEqualTo("1");
  }

  /** Each listing of a batch begins by passing the elements that the batch has removed. */
  @ParameterizedTest
  @ValueSource(strings = {"LPOP l", "ZPOPMAX z", "LSET l # x", "LREM l 1 #", "ZREMRANGEBYSCORE z -inf #"})
  void aLoopBeginsFewListings(String command) {
    var listings = new AtomicLong();
    var keys = new MemoryKeyspace();
    Stream.of("RPUSH l #", "ZADD z # #").forEach(line -> new Model(keys).repeat(1_000, line));
    new Model(new CachingKeyspace((Keyspace) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {Keyspace.class}, (proxy, method, arguments) -> {
          listings.addAndGet(method.getReturnType() == Stream.class ? 1 : 0);
          return method.invoke(keys, arguments);
        }))).repeat(1_000, command);
    assertThat(listings.get()).isBetween(1L, 40L);
  }
}
