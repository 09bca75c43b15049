package dev.torc.engine.growth;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.engine.Scratch;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws writes to the {@link Keys} that leave no live data: churn, backlogs, expiries, deletions and hints. */
final class History {
  /** The numbers of its elements lie below those of the live ones. */
  private static final int FIRST = 100_000;
  private static final int CHURN = 50;

  /** @param removing empty if the element expires */
  private record Kind(String adding, String removing) {}

  private static final List<Kind> BESIDE_LIVE_DATA = List.of(new Kind("HSET h # v", "HDEL h #"),
      new Kind("SADD s #", "SREM s #"), new Kind("SADD few #", "SREM few #"), new Kind("LPUSH l #", "LPOP l"),
      new Kind("ZADD z 500240.# #", "ZREM z #"), new Kind("RPUSH q #", "LPOP q"),
      new Kind("HSETEX e PX 5 FIELDS 1 # v", ""), new Kind("SET login:# v PX 5", ""),
      new Kind("SET lock v EX #", "DEL lock"));
  private static final List<Kind> OF_DELETED_KEYS = List.of(new Kind("XADD x # f v", "XDEL x #"),
      new Kind("XADD acked MAXLEN 9 # f v", ""), new Kind("ZADD lex 0 #", "PEXPIRE lex 5"),
      new Kind("SETBIT sparse #00 1", "DEL sparse"));

  private final Bench bench;
  private final Tasks tasks;
  private final Random random;
  private final int elements;
  private int next = FIRST;

  /** @param elements how many come and go for each kind */
  History(Bench bench, long seed, int elements) {
    this.bench = bench;
    this.tasks = new Tasks(bench);
    this.random = new Random(seed);
    this.elements = elements;
  }

  /** Earlier lives of keys. The ids of a stream only rise, so its history lies here. */
  void beforeLiveData() {
    run(OF_DELETED_KEYS);
    Keys.commit(bench, Stream.of("DEL x acked lex sparse"));
  }

  void besideLiveData() {
    run(BESIDE_LIVE_DATA);
    bench.performAll(IntStream.range(0, elements).<StoreStep>mapToObj(
        number -> new HintStep.Keep(Tasks.PEER, Key.of(Bytes.of("hint:" + number)), Scratch.foreign("v", 1))).toList());
    bench.performAll(tasks.hints().stream()
        .<StoreStep>map(it -> new HintStep.Drop(it.owner(), it.key(), it.hint().record(), HintStep.Why.DELIVERED))
        .toList());
  }

  private void run(List<Kind> kinds) {
    var shuffled = new ArrayList<>(kinds);
    Collections.shuffle(shuffled, random);
    var killedAfter = shuffled.get(random.nextInt(shuffled.size()));
    for (var kind : shuffled) {
      for (int left = elements; left > 0;) {
        int backlog = Math.min(left, 1 + random.nextInt(random.nextInt(8) == 0 ? elements : CHURN));
        comeAndGo(kind, backlog);
        left -= backlog;
      }
      if (kind.equals(killedAfter)) {
        bench.kill();
      }
    }
  }

  private void comeAndGo(Kind kind, int backlog) {
    Keys.fill(bench, kind.adding, next, next + backlog);
    Keys.fill(bench, kind.removing, next, next + backlog);
    next += backlog;
    bench.pass(1 + random.nextInt(1_000));
    if (random.nextBoolean()) {
      tasks.sweep();
    }
  }
}
