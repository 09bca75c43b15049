package dev.torc.cluster.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.quorum.session.RecentWrites.Figure;
import dev.torc.cluster.quorum.session.RecentWrites.Write;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentWritesTest {
  private final RecentWrites writes = new RecentWrites();

  private static Key key(int number) {
    return Key.of(Bytes.of("k" + number));
  }

  @Test
  void aClientWithoutWritesHasNothingToWaitFor() {
    assertThat(writes.latest()).isEmpty();
  }

  @Test
  void ofAKeyTheLastWriteIsKeptAndOfAllTheFewestReplicas() {
    writes.wrote(key(1), new Dot(1, 5), 3);
    writes.wrote(key(2), new Dot(1, 6), 1);
    writes.wrote(key(1), new Dot(1, 7), 2);
    writes.wrote(key(1), new Dot(1, 8), 2);
    assertThat(writes.latest().values()).map(Write::dot).containsOnly(new Dot(1, 8), new Dot(1, 6));
    assertThat(writes.ask(1, false, false, false).acknowledged()).isEqualTo(new Figure(0, true));
  }

  @Test
  void beyondTheLimitOnlyAFewAreKeptUntilTheNextAnswer() {
    IntStream.range(0, RecentWrites.MAX_WRITES + 500).forEach(i -> writes.wrote(key(i), new Dot(1, i + 1), 2));
    assertThat(writes.latest()).hasSize(128);

    writes.onAnswer(writes.ask(1, false, false, false), new Figure(1, true), false);
    IntStream.range(0, 2_000).forEach(i -> writes.wrote(key(i), new Dot(2, i + 1), 2));
    assertThat(writes.latest()).hasSize(2_000);
  }

  @Test
  void aQuestionAndItsRepetitionHaveTheLastWriteOfEachKey() {
    for (int seed = 0; seed < 60; seed++) {
      var random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      var recent = new RecentWrites();
      var expected = new TreeMap<Key, Dot>();
      for (int i = 1; i < seed * seed; i++) {
        var key = key(random.nextInt(seed % 2 == 0 ? 12 : 5_000));
        var dot = new Dot(random.nextInt(3), i);
        recent.wrote(key, dot, 2);
        expected.put(key, dot);
      }
      for (int repetition = 0; repetition < 3; repetition++) {
        var question = recent.ask(2, false, false, false);
        assertThat(question.writes().stream().collect(Collectors.toMap(Write::key, Write::dot))).isEqualTo(expected);
        assertThat(question.atMost()).isEqualTo(Figure.NONE);
        recent.onAnswer(question, new Figure(1, true), false);
      }
      recent.drop();
      assertThat(recent.bytes()).isZero();
    }
  }

  @Test
  void aConfirmedWriteIsAskedForAgainOnlyForAHigherCount() {
    writes.wrote(key(1), new Dot(1, 5), 2);
    writes.onAnswer(writes.ask(1, false, false, false), new Figure(1, true), false);
    writes.wrote(key(2), new Dot(1, 6), 2);
    var question = writes.ask(1, false, false, false);
    assertThat(question.writes()).map(Write::key).containsOnly(key(2));
    assertThat(question.atMost()).isEqualTo(new Figure(1, true));
    assertThat(writes.ask(2, false, false, false).writes()).map(Write::key).containsOnly(key(1), key(2));
    assertThat(writes.ask(0, false, false, false).writes()).map(Write::key).containsOnly(key(1), key(2));
  }

  @Test
  void aHeldWriteIsAskedForAgainIfItMustBeOnDisk() {
    writes.wrote(key(1), new Dot(1, 5), 2);
    writes.onAnswer(writes.ask(1, false, false, false), new Figure(2, true), false);
    assertThat(writes.ask(1, true, true, false).writes()).map(Write::key).containsOnly(key(1));
    writes.onAnswer(writes.ask(1, true, true, false), new Figure(1, true), true);
    assertThat(writes.ask(1, true, true, false).writes()).isEmpty();
    assertThat(writes.ask(1, false, false, false).writes()).isEmpty();
  }

  @Test
  void aDroppedWriteCountsByItsAcknowledgements() {
    for (int i = 0; i < 200; i++) {
      writes.wrote(key(i), new Dot(1, i + 1), 2);
    }
    writes.shrink();
    assertThat(writes.ask(2, false, false, false).atMost()).isEqualTo(new Figure(1, true));
    assertThat(writes.ask(2, true, true, true).atMost()).isEqualTo(new Figure(1, true));
    var question = writes.ask(2, true, true, false);
    assertThat(question.atMost()).isEqualTo(new Figure(0, false));
    writes.onAnswer(question, question.atMost(), true);
    assertThat(writes.ask(2, false, false, false).atMost().others()).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void theAcknowledgementsOfALaterBatchProveNothingOfAnEarlierOne() {
    var collection = RecentWrites.Subject.whole(key(1));
    writes.wrote(collection, new Dot(1, 5), 2);
    for (int hlc = 6; hlc < 8; hlc++) {
      writes.wrote(collection, new Dot(1, hlc), 3);
      var question = writes.ask(1, false, false, false);
      assertThat(question.writes()).containsExactly(new Write(collection, new Dot(1, hlc), 2, 2));
      writes.onAnswer(question, new Figure(1, true), false);
    }
  }

  @Test
  void theIdsOfElementsCountWithTheirSize() {
    writes.wrote(new RecentWrites.Subject(key(1), Optional.of(List.of(Bytes.of("x".repeat(1_025))))), new Dot(1, 5), 2);
    assertThat(writes.bytes()).isGreaterThan(1_025);
    writes.drop();
    assertThat(writes.bytes()).isZero();
  }

  @Test
  void aLongKeyCountsWithItsSize() {
    writes.wrote(Key.of(Bytes.of("x".repeat(1_025))), new Dot(1, 5), 2);
    assertThat(writes.bytes()).isGreaterThan(1_025);
  }

  @Test
  void droppedWritesTakeNoMemoryAndLimitTheNextAnswer() {
    writes.wrote(key(1), new Dot(1, 5), 2);
    writes.onAnswer(writes.ask(1, false, false, false), new RecentWrites.Figure(1, true), false);
    writes.wrote(key(2), new Dot(1, 6), 3);
    assertThat(writes.bytes()).isPositive();
    writes.drop();
    assertThat(writes.bytes()).isZero();
    writes.wrote(key(3), new Dot(1, 7), 3);
    var question = writes.ask(2, false, false, false);
    assertThat(question.writes()).hasSize(1);
    assertThat(question.atMost().others()).isEqualTo(1);
  }
}
