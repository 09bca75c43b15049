package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.commands.program.Program;
import dev.torc.engine.growth.Bench.Cost;
import dev.torc.engine.growth.Bench.Way;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Commands hide many expired fields, and the background task removes them in parts. */
class ExpiredFieldsTest {
  private static final int MANY = 3_000;
  private static final int PART = 1_000;
  private static final int FEW_RECORDS = 64;
  private static final int FEW_STEPS = 256;

  private Bench bench;

  @BeforeEach
  void open(@TempDir Path directory) throws RocksDBException {
    bench = new Bench(directory);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void aCommandNeitherReadsNorRemovesThemAndTheStoreCountsThemOnce() {
    expire(MANY);
    assertThat(cost("HLEN h", Way.LOCAL).records()).isLessThan(FEW_RECORDS);
    for (var form : List.of("HLEN h=:1", "HGET h lasting=$1 v", "HGET h 7=$-1", "EXISTS h=:1", "TYPE h=+hash",
        "HSET h 7 v=:1", "HLEN h=:2", "HDEL h 7 8=:1", "HINCRBY h 9 5=:5", "HTTL h FIELDS 1 10=*1 :-2", "HLEN h=:2",
        "HSCAN h 0 COUNT 5 MATCH none=*2")) {
      for (var way : List.of(Way.FETCHING, Way.COMMITTED)) {
        bench.pass(1);
        var cost = cost(form.split("=", -1)[0], way);
        assertThat(bench.reply().replace("\r\n", " ")).as(form).startsWith(form.split("=", -1)[1] + " ");
        assertThat(cost.records()).as(form).isLessThan(FEW_RECORDS);
        assertThat(cost.steps()).as(form).isLessThan(FEW_STEPS);
      }
    }
    assertThat(ask("HKEYS h")).isEqualTo("*2 $7 lasting $1 9");
    assertThat(bench.cost(Bench.loop(Collections.nCopies(100, Keys.words("HLEN h"))), Way.LOCAL).records())
        .isLessThan(FEW_RECORDS);
  }

  @Test
  void aHashWithoutALiveFieldIsDeletedByOneWrite() {
    expire(MANY);

    assertThat(cost("HDEL h lasting", Way.COMMITTED).records()).isLessThan(FEW_RECORDS);
    assertThat(ask("EXISTS h")).isEqualTo(":0");
  }

  @Test
  void eachPartOfTheRemovalCostsTheSame() {
    expire(6 * PART);
    ask("HLEN h");
    assertThat(bench.movesAside(new Program.Find(Bytes.of("h")))).isFalse();
    var first = remove();
    for (int part = 2; part < 6; part++) {
      var cost = remove();
      assertThat(bench.hasRest()).isTrue();
      assertThat(cost.records()).isLessThan(3 * PART);
      assertThat(cost.steps()).isLessThan(first.steps() + 2 * PART);
    }
    remove();
    assertThat(bench.hasRest()).isFalse();
    bench.pass(-100);
    assertThat(ask("HLEN h")).as("the stored fields").isEqualTo(":1");
  }

  @Test
  @Timeout(60)
  void aCountOfAnotherNodeStaysUsefulWhileFurtherFieldsExpire() {
    expire(MANY);
    long start = bench.now().wallMillis();
    Keys.commit(bench, IntStream.rangeClosed(1, 500).mapToObj(i -> "HSETEX h PX " + i + " FIELDS 1 later" + i + " v"));
    bench.delayFetches(20);

    assertThat(cost("HLEN h", Way.FETCHING).records()).isLessThan(500);
    assertThat(bench.reply().strip()).isEqualTo(":" + (501 - (bench.now().wallMillis() - start)));
  }

  /** The store needs several steps for its first count. So many have expired that no command removes one. */
  @Test
  void theLengthIsRightBetweenWritesRestartsAndStepsOfTheClock() {
    expire(14 * PART);
    var random = new SplittableRandom(1);
    var expiries = new TreeMap<Integer, Long>();
    long start = bench.now().wallMillis();
    IntStream.range(0, 60).forEach(field -> expiries.put(field, start - 5));
    for (int turn = 0; turn < 200; turn++) {
      bench.pass(start + random.nextInt(100) - bench.now().wallMillis());
      long now = bench.now().wallMillis();
      int field = random.nextInt(60);
      expiries.put(field, now + random.nextInt(1, 50));
      ask("HSETEX h PXAT " + expiries.get(field) + " FIELDS 1 " + field + " v");
      int removed = random.nextInt(60);
      if (ask("HDEL h " + removed).equals(":1")) {
        expiries.remove(removed);
      }
      if (turn == 100) {
        bench.kill();
      }
      cost("HLEN h", turn % 2 == 0 ? Way.LOCAL : Way.FETCHING);
      assertThat(bench.reply().strip())
          .isEqualTo(":" + (1 + expiries.values().stream().filter(it -> it > now).count()));
    }
    bench.pass(start - 100 - bench.now().wallMillis());
    assertThat(ask("HLEN h")).as("the stored fields").isEqualTo(":" + (1 + 14 * PART - 60 + expiries.size()));
  }

  @Test
  void aLiveSiblingOutlastsAHashFullOfExpiredFields() {
    var dot = new Dot(77, Hlc.atMillis(bench.now().wallMillis() - 1_000));
    fill(MANY);
    var field = new Element(Element.id(ValueType.HASH, Bytes.of("7")),
        StoredRecord.EMPTY.update(VersionVector.EMPTY, dot, Content.of(Bytes.of("older"))));
    bench.perform(new StoreStep.Commit(Key.of(Bytes.of("h")), StoredRecord.EMPTY
        .update(VersionVector.EMPTY, dot, Content.of(CollectionState.of(ValueType.HASH)))
        .withElements(List.of(field))));
    assertThat(ask("HGET h 7")).isEqualTo("$1 v");
    bench.pass(10);

    assertThat(ask("HGETALL h")).isEqualTo("*2 $1 7 $5 older");
  }

  private void expire(int fields) {
    ask("HSET h lasting v");
    fill(fields);
    bench.pass(10);
  }

  /** The fields expire at the same time. */
  private void fill(int fields) {
    ask("HSETEX h PX 5 FIELDS " + fields
        + IntStream.range(0, fields).mapToObj(i -> " " + i + " v").collect(Collectors.joining()));
  }

  private Cost remove() {
    return bench.cost(new Program.Find(Bytes.of("h")), Way.COMMITTED);
  }

  private Cost cost(String line, Way way) {
    return bench.cost(new Program.Words(Keys.words(line)), way);
  }

  private String ask(String line) {
    cost(line, Way.COMMITTED);
    return bench.reply().replace("\r\n", " ").strip();
  }
}
