package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The elements of a collection have more bytes than one command may read. */
class LargeElementsTest {
  private static final String LARGE = "x".repeat(100_000);

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final Model model = new Model(keyspace, new CommandLimits(1 << 20, 1 << 20, 10_000));

  @Test
  void aScanReturnsEachFieldInPagesThatFit() {
    model.repeat(40, "HSET h # " + LARGE);
    var fields = new TreeSet<String>();
    var cursor = "0";
    do {
      var words = Model.words(model.execute("HSCAN h " + cursor + " COUNT 1000"));
      cursor = words.getFirst();
      assertThat(cursor).containsOnlyDigits();
      words.stream().skip(1).filter(word -> !word.equals(LARGE)).forEach(fields::add);
    } while (!cursor.equals("0"));

    assertThat(fields).hasSize(40);
  }

  @Test
  void theValuesOfFieldsWithLongNamesAreListedInTheOrderOfTheirCreation() {
    model.repeat(40, "HSET h " + LARGE + "# #");

    assertThat(Model.words(model.execute("HVALS h")))
        .containsExactlyElementsOf(IntStream.range(0, 40).mapToObj(Integer::toString).toList());
  }

  @Test
  void aRemovalOfLongMembersGoesOnInParts() {
    var model = new Model(keyspace, new CommandLimits(1 << 20, 1 << 20, 10_000).in(CommandLimits.Parts.OF_FORMAT_SIX));
    model.repeat(40, "ZADD z # #" + LARGE);
    int parts = 0;
    do {
      assertThat(model.ask("ZREMRANGEBYSCORE z 1 +inf")).containsOnlyDigits();
      parts++;
    } while (model.rest().isPresent());

    assertThat(parts).isBetween(4, 8);
    assertThat(model.ask("ZCARD z")).isEqualTo("1");
  }

  @Test
  void oneCommandRemovesTheExpiredFieldsOfOnlySomeHashesAndCountsAllRightly() {
    model.repeat(60, "HSETEX h# PX 10 FIELDS 1 " + LARGE + " v");
    model.repeat(40, "HSET h# lasting v");
    model.nowMillis += 20;
    keyspace.beginRequest();

    assertThat(model.ask("EXISTS " + IntStream.range(0, 60).mapToObj(i -> "h" + i).collect(Collectors.joining(" "))))
        .isEqualTo("40");
    assertThat(keyspace.writtenBytes()).isLessThan(2 << 20);
    assertThat(model.ask("HKEYS h39")).isEqualTo("lasting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"HLEN h", "HGET h old9", "HEXISTS h old9", "HGETALL h", "HSCAN h 0 COUNT 100",
      "HDEL h old9", "HSET h old9 w", "HSETNX h old9 w", "HINCRBY h old9 1", "HTTL h FIELDS 1 old9",
      "HPERSIST h FIELDS 1 old9", "HRANDFIELD h -3", "HDEL h lasting", "RENAME h other", "EXISTS gone"})
  void expiredFieldsThatOneCommandCannotDeleteChangeNoAnswer(String line) {
    keyspace.maxExpired = 3;
    var whole = new Model();
    for (var each : List.of(model, whole)) {
      each.repeat(40, "HSETEX h PX 10 FIELDS 1 old# 7");
      each.repeat(40, "HSETEX gone PX 10 FIELDS 1 old# 7");
      each.execute("HSET h lasting v");
      each.nowMillis += 20;
    }
    for (var asked : List.of(line, "EXISTS h", "HLEN h", "HLEN other")) {
      assertThat(model.ask(asked)).as(asked).isEqualTo(whole.ask(asked));
    }
  }

  @Test
  void aPageOfSortWithoutSortingReadsOnlyItsElements() {
    model.execute("RPUSH k a b c");
    model.repeat(60, "RPUSH k " + LARGE);
    assertThat(model.ask("LRANGE k 0 -1")).startsWith("-ERR");
    assertThat(model.ask("SORT k BY nosort LIMIT 1 1")).isEqualTo("b");
    assertThat(model.ask("SORT k BY nosort DESC LIMIT 62 5")).isEqualTo("a");
  }
}
