package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Patterns of Redis programs that are right only if each command is atomic and a pipeline keeps its order. */
enum Idiom {
  SADD_HAS_ONE_WINNER,
  ZREM_HAS_ONE_WINNER,
  HDEL_HAS_ONE_WINNER,
  LREM_HAS_ONE_WINNER,
  SMOVE_HAS_ONE_WINNER,
  DEL_USES_A_TOKEN_ONCE,
  RPUSH_RETURNS_A_PLACE,
  DRAIN_BY_LRANGE_AND_LTRIM,
  DRAIN_BY_SMEMBERS_AND_DEL,
  DRAIN_BY_SCORE,
  DRAIN_BY_RENAME,
  DRAIN_BY_HVALS_AND_DEL,
  SET_BESIDE_INCR,
  SET_BESIDE_WATCH,
  LMOVE_IS_ATOMIC,
  PIPELINE_KEEPS_ITS_ORDER,
  PIPELINE_WRITES_BEFORE_IT_PUBLISHES;

  private static final int ROUNDS = Integer.getInteger("idioms.rounds", TestSize.of(20, 100));
  private static final int CLIENTS = 6;
  private static final int WRITERS = CLIENTS - 1;

  void assertHolds(List<Integer> ports) {
    var race = new Race(ports);
    var key = Client.freshKey();
    switch (this) {
      case SADD_HAS_ONE_WINNER -> compete(race, i -> List.of("SREM", key, i), i -> List.of("SADD", key, i));
      case ZREM_HAS_ONE_WINNER -> compete(race, i -> List.of("ZADD", key, i, i), i -> List.of("ZREM", key, i));
      case HDEL_HAS_ONE_WINNER -> compete(race, i -> List.of("HSET", key, i, i), i -> List.of("HDEL", key, i));
      case LREM_HAS_ONE_WINNER -> compete(race, i -> List.of("RPUSH", key, i), i -> List.of("LREM", key, 1, i));
      case SMOVE_HAS_ONE_WINNER ->
        compete(race, i -> List.of("SADD", key, i), i -> List.of("SMOVE", key, key + ":taken", i));
      case DEL_USES_A_TOKEN_ONCE -> compete(race, i -> List.of("SET", key + i, 1), i -> List.of("DEL", key + i));
      case RPUSH_RETURNS_A_PLACE -> pushAtOnce(race, key);
      case DRAIN_BY_LRANGE_AND_LTRIM ->
        drain(race, i -> List.of("RPUSH", key, i), List.of("LRANGE", key, 0, 19), List.of("LTRIM", key, 20, -1));
      case DRAIN_BY_SMEMBERS_AND_DEL ->
        drain(race, i -> List.of("SADD", key, i), List.of("SMEMBERS", key), List.of("DEL", key));
      case DRAIN_BY_SCORE -> drain(race, i -> List.of("ZADD", key, 1, i), List.of("ZRANGEBYSCORE", key, 0, 5),
          List.of("ZREMRANGEBYSCORE", key, 0, 5));
      case DRAIN_BY_RENAME -> drainCounter(race, key, client -> takeByRename(client, key));
      case DRAIN_BY_HVALS_AND_DEL ->
        drainCounter(race, key, client -> take(client, List.of("HVALS", key), List.of("DEL", key)));
      case SET_BESIDE_INCR -> resetBeside(race, key, (client, name) -> client.call("INCR", name));
      case SET_BESIDE_WATCH -> resetBeside(race, key, Idiom::addUnderWatch);
      case LMOVE_IS_ATOMIC -> countWhileItemsMove(race, key);
      case PIPELINE_KEEPS_ITS_ORDER -> readJobAfterItsId(race, key);
      case PIPELINE_WRITES_BEFORE_IT_PUBLISHES -> readAfterMessage(race, key);
    }
  }

  private static <T> List<T> rounds(IntFunction<T> round) {
    return IntStream.range(0, ROUNDS).mapToObj(round).toList();
  }

  /** All clients send the same command at once. One of them gets 1. */
  private static void compete(Race race, IntFunction<List<?>> prepare, IntFunction<List<?>> take) {
    try (var client = race.connect(0)) {
      client.pipeline(rounds(prepare));
    }
    List<List<Long>> replies = race.run(Collections.nCopies(CLIENTS, client -> rounds(i -> {
      race.meet();
      return client.number(take.apply(i).toArray());
    })));
    assertThat(rounds(i -> replies.stream().mapToLong(ofClient -> ofClient.get(i)).sum())).containsOnly(1L);
  }

  private static void pushAtOnce(Race race, String key) {
    List<List<Long>> places = race
        .run(Collections.nCopies(CLIENTS, client -> rounds(i -> client.number("RPUSH", key, i))));
    assertThat(places.stream().flatMap(List::stream).sorted())
        .isEqualTo(LongStream.rangeClosed(1, (long) CLIENTS * ROUNDS).boxed().toList());
  }

  /** Writers add numbers, and a reader takes them in batches. Each is taken once. */
  private static void drain(Race race, IntFunction<List<?>> add, List<?> read, List<?> remove) {
    assertThat(collect(race, add, client -> take(client, read, remove)).stream().sorted())
        .isEqualTo(LongStream.range(0, (long) WRITERS * ROUNDS).boxed().toList());
  }

  /** Writers count, and a reader takes the counter away. Each increment is taken once. */
  private static void drainCounter(Race race, String key, Function<Client, List<?>> take) {
    var counts = collect(race, i -> List.of("HINCRBY", key, "hits", 1), take);
    assertThat(counts.stream().mapToLong(count -> count).sum()).isEqualTo((long) WRITERS * ROUNDS);
  }

  private static List<?> take(Client client, List<?> read, List<?> remove) {
    return (List<?>) client.transaction(List.of(read, remove)).getFirst();
  }

  private static List<?> takeByRename(Client client, String key) {
    var aside = Client.freshKey();
    if (client.attempt("RENAME", key, aside) instanceof ErrorReply error) {
      assertThat(error.text()).isEqualTo("ERR no such key");
      return List.of();
    }
    return (List<?>) client.call("HVALS", aside);
  }

  private static List<Long> collect(Race race, IntFunction<List<?>> add, Function<Client, List<?>> take) {
    var next = new AtomicInteger();
    var finished = new AtomicInteger();
    var clients = new ArrayList<Function<Client, List<Long>>>(Collections.nCopies(WRITERS, writer -> {
      rounds(i -> writer.call(add.apply(next.getAndIncrement()).toArray()));
      finished.incrementAndGet();
      return List.of();
    }));
    clients.addFirst(reader -> {
      var taken = new ArrayList<Long>();
      while (true) {
        race.endIfAnotherFailed();
        boolean isLast = finished.get() == WRITERS;
        var batch = take.apply(reader);
        batch.forEach(number -> taken.add(Long.valueOf((String) number)));
        if (isLast && batch.isEmpty()) {
          return taken;
        }
      }
    });
    return race.run(clients).getFirst();
  }

  /** A plain SET of 1000 races with one change that adds 1. Its delay varies, so that it meets each phase. */
  private static void resetBeside(Race race, String key, BiConsumer<Client, String> change) {
    try (var client = race.connect(0)) {
      client.pipeline(rounds(i -> List.of("SET", key + i, 0)));
      race.run(List.of(setter -> rounds(i -> {
        race.meet();
        Eventually.pass(Duration.ofNanos(i % 10 * 300_000L));
        return setter.call("SET", key + i, 1000);
      }), changer -> rounds(i -> {
        race.meet();
        change.accept(changer, key + i);
        return i;
      })));
      assertThat(rounds(i -> client.number("GET", key + i))).isSubsetOf(1000L, 1001L);
    }
  }

  private static void addUnderWatch(Client client, String key) {
    client.call("WATCH", key);
    client.transaction(List.of(List.of("SET", key, client.number("GET", key) + 1)));
  }

  private static void countWhileItemsMove(Race race, String key) {
    var other = key + ":other";
    try (var client = race.connect(0)) {
      client.pipeline(rounds(i -> List.of("RPUSH", key, i)));
    }
    race.run(List.of(mover -> rounds(i -> mover.call("LMOVE", key, other, "LEFT", "RIGHT")),
        counter -> repeatUntil(race, counter, client -> {
          var lengths = client.transaction(List.of(List.of("LLEN", key), List.of("LLEN", other)));
          assertThat((Long) lengths.getFirst() + (Long) lengths.getLast()).isEqualTo(ROUNDS);
          return lengths.getFirst().equals(0L);
        })));
  }

  private static Client repeatUntil(Race race, Client client, Predicate<Client> step) {
    while (!step.test(client)) {
      race.endIfAnotherFailed();
    }
    return client;
  }

  private static void readJobAfterItsId(Race race, String key) {
    List<List<Object>> results = race.run(List.of(
        producer -> rounds(
            i -> producer.pipeline(List.of(List.of("HSETNX", key + i, "data", i), List.of("SET", i + key, 1)))),
        consumer -> rounds(i -> repeatUntil(race, consumer, client -> client.call("GET", i + key) != null)
            .call("HGET", key + i, "data"))));
    assertThat(results.getLast()).isEqualTo(rounds(Integer::toString));
  }

  private static void readAfterMessage(Race race, String key) {
    try (var listener = race.connect(1)) {
      listener.call("SUBSCRIBE", key);
      List<List<Object>> results = race.run(List.of(publisher -> rounds(i -> {
        race.meet();
        return publisher.pipeline(List.of(List.of("INCR", key + i), List.of("PUBLISH", key, key + i)));
      }), subscriber -> rounds(i -> {
        race.meet();
        return subscriber.call("GET", ((List<?>) listener.socket().read()).get(2));
      })));
      assertThat(results.getLast()).containsOnly("1");
    }
  }
}
