package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Element;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A majority trims a collection by one write, while the third replica is cut off and takes merged writes. */
class PurgeTest {
  private static final int APART = 2;

  private final Schedule schedule = new Schedule().begin(3, false, "a");

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"LPUSH a new, *3 $3 new $1 8 $1 9", "RPUSH a new, *3 $1 8 $1 9 $3 new",
      "LINSERT a AFTER 3 new, *3 $3 new $1 8 $1 9", "LREM a 0 8, *1 $1 9", "LREM a 0 3, *2 $1 8 $1 9", "DEL a, *0",
      "LLEN a, *2 $1 8 $1 9"})
  void aMergedWriteBesideATrimKeepsItsEffect(String merged, String left) {
    ordered("RPUSH a" + each(" #"));
    beside(merged, "LTRIM a -2 -1");

    assertEachReplicaAnswers("LRANGE a 0 -1", left);
  }

  @ParameterizedTest
  @CsvSource({"ZADD a 20 8, *4 $1 9 $1 9 $1 8 $2 20", "ZADD a 0 3, *6 $1 3 $1 0 $1 8 $1 8 $1 9 $1 9",
      "ZREM a 9, *2 $1 8 $1 8"})
  void aMergedWriteBesideARemovedRangeKeepsItsEffect(String merged, String left) {
    ordered("ZADD a" + each(" # #"));
    beside(merged, "ZREMRANGEBYSCORE a -inf 7");

    assertEachReplicaAnswers("ZRANGE a 0 -1 WITHSCORES", left);
  }

  /** The second push says that the first one exists, but the majority has only the second item. */
  @Test
  void aTrimDoesNotRemoveAnItemThatOnlyTheRecordOfTheKeyKnows() {
    ordered("RPUSH a" + each(" #"));
    cutOff();
    merged("RPUSH a unseen");
    schedule.cluster.network().heal();
    merged("RPUSH a seen");
    ordered("LTRIM a 8 -1");

    assertEachReplicaAnswers("LRANGE a 0 -1", "*4 $1 8 $1 9 $6 unseen $4 seen");
  }

  @Test
  void aTrimThatKeepsALargeItemIsOneWriteToo() {
    ordered("RPUSH a" + each(" #") + " " + "v".repeat(20_000));
    assertWritesOneElement("LTRIM a -1 -1");
  }

  @Test
  void soIsARangeOfNamesWhoseScoresDiffer() {
    ordered("ZADD a" + each(" -# #"));
    assertWritesOneElement("ZREMRANGEBYLEX a - (9");
    assertEachReplicaAnswers("ZRANGE a 0 -1", "*1 $1 9");
  }

  private void assertWritesOneElement(String trim) {
    var elements = new ArrayList<Element>();
    schedule.cluster.watch(step -> {
      if (EpochStep.within(step) instanceof BatchStep.Prepare it) {
        it.batch().keys().forEach(part -> elements.addAll(part.writes().elements()));
      }
    });
    ordered(trim);
    assertThat(elements.stream().map(Element::id).distinct()).hasSize(1);
  }

  @Test
  void aValueThatOneTrimHasSparedIsRemovedByTheNext() {
    ordered("RPUSH a" + each(" #"), "LTRIM a -3 -1");
    beside("LLEN a", "LTRIM a -1 -1");

    assertEachReplicaAnswers("LRANGE a 0 -1", "*1 $1 9");
  }

  /** A repair, or a later batch such as EXPIRE, brings the record of the key without the spared items. */
  @ParameterizedTest
  @CsvSource({"LLEN a, LTRIM a 0 99, *2 $1 8 $1 9", "RPUSH a new, LTRIM a 1 -1, *2 $1 8 $1 9",
      "LLEN a, LTRIM a 1 0, *0"})
  void aMergedTrimRemovesSparedItemsThatItsReplicaLacksOnlyIfItsRangeIsEmpty(String first, String trim, String left) {
    ordered("RPUSH a" + each(" #"));
    cutOff();
    ordered("LTRIM a -2 -1");
    var key = Schedule.key("a");
    var apart = schedule.cluster.node(APART);
    StoreStep record = new StoreStep.Merge(key, schedule.cluster.node(0).disk().store().records().get(key));
    apart.disk().store().perform(List.of(record), apart.moment());
    merged(first);
    merged(trim);
    schedule.cluster.network().heal();

    assertEachReplicaAnswers("LRANGE a 0 -1", left);
  }

  private static String each(String words) {
    return IntStream.range(0, 10).mapToObj(i -> words.replace("#", "" + i)).collect(Collectors.joining());
  }

  private void beside(String merged, String trim) {
    cutOff();
    merged(merged);
    ordered(trim);
    schedule.cluster.network().heal();
  }

  private void cutOff() {
    schedule.part(APART, 0);
    schedule.part(APART, 1);
    schedule.pass(2_000);
  }

  private void merged(String line) {
    assertThat(schedule.call(schedule.connect(APART).at(Level.ONE), line).getFirst()).doesNotStartWith("-");
  }

  private void ordered(String... lines) {
    for (var line : lines) {
      assertThat(schedule.call(schedule.connect(0), line).getFirst()).doesNotStartWith("-");
      schedule.pass(100);
    }
  }

  private void assertEachReplicaAnswers(String line, String reply) {
    schedule.pass(5_000);
    assertThat(schedule.call(schedule.connect(0).at(Level.ALL), line)).containsExactly(reply);
    for (int node : List.of(0, 1, APART)) {
      assertThat(schedule.call(schedule.connect(node).at(Level.ONE), line)).containsExactly(reply);
    }
  }
}
