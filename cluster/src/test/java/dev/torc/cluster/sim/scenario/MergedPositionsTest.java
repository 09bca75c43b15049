package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.protocol.command.option.Level;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Draws, searches and gaps of bitmaps on the merged path. */
class MergedPositionsTest {
  private static final int SIZE = 60;
  private static final String MERGING = SimConnection.MERGED + "k";

  private long listed;
  private int ranges;
  /** Whether two answers at an offset never have the same sum, as beside steady writers. */
  private boolean sumsDiffer;
  private final Schedule schedule = new Schedule() {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      ranges += answer instanceof StoreAnswer.HeldRange ? 1 : 0;
      listed += answer instanceof StoreAnswer.HeldRange held ? held.others().listed().size() : 0;
      return sumsDiffer && answer instanceof StoreAnswer.HeldRange page && page.others().count() > 0
          && !page.others().listed().isEmpty()
              ? new StoreAnswer.HeldRange(page.record(), page.others().withSum(listed))
              : answer;
    }
  }.begin(3, false, "k", MERGING).withQuickDisks();

  private void fill(String command, String each) {
    schedule.call(schedule.connect(0).at(Level.ALL), command + " k "
        + IntStream.range(0, SIZE).mapToObj(i -> each.replace("#", "" + i)).collect(Collectors.joining(" ")));
  }

  private String merged(String line) {
    return schedule.call(schedule.connect(1).at(Level.ONE), line).getFirst();
  }

  @ParameterizedTest
  @CsvSource({"SADD, m#, SRANDMEMBER", "HSET, m# v, HRANDFIELD", "ZADD, 1 m#, ZRANDMEMBER"})
  void aDrawReadsItsElementsByTheirRanks(String command, String each, String draw) {
    fill(command, each);
    assertThat(Stream.of(merged(draw + " k 12").split(" ")).filter(word -> word.startsWith("m"))).hasSize(12)
        .doesNotHaveDuplicates();
    assertThat(listed).isBetween(12L, 3 * 12L);
  }

  @ParameterizedTest
  @CsvSource({"SADD, m#, SRANDMEMBER", "HSET, m# v, HRANDFIELD"})
  void aDrawNeedsNoEqualReplicas(String command, String each, String draw) {
    schedule.call(schedule.connect(0).at(Level.ALL), command + " " + MERGING + " "
        + IntStream.range(0, SIZE).mapToObj(i -> each.replace("#", "" + i)).collect(Collectors.joining(" ")));
    sumsDiffer = true;

    var reply = schedule.call(schedule.connect(1).at(Level.QUORUM), draw + " " + MERGING + " 12").getFirst();

    assertThat(reply).startsWith("*12 ");
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 3", "-1, 178, -3"})
  void manyMatchesNeedFewReads(int rank, int first, int step) {
    fill("RPUSH", "a# x b#");
    ranges = 0;

    assertThat(merged("LPOS k x RANK " + rank + " COUNT 0")).isEqualTo("*" + SIZE
        + IntStream.range(0, SIZE).mapToObj(i -> " :" + (first + i * step)).collect(Collectors.joining()));
    assertThat(ranges).isLessThan(SIZE / 3);
  }

  @Test
  void aGapIsReadBesideAWriteThatRemovesASegment() {
    schedule.cluster.useSegments();
    schedule.call(schedule.connect(0), "SETBIT k 0 1", "SETBIT k 100 1");
    schedule.pass(500);
    var counts = schedule.hold(StoreStep.FetchRange.class, 1);
    var replies = schedule.pipe(schedule.connect(1).at(Level.ONE), "GETBIT k 40");
    counts.awaitOne();

    assertThat(schedule.call(schedule.connect(0), "SETBIT k 0 0")).containsExactly(":1");
    schedule.pass(500);
    counts.release();

    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly(":0");
  }

  @Test
  void aSearchGetsOnlyItsMatches() {
    fill("RPUSH", "item#");
    assertThat(merged("LPOS k item57")).isEqualTo(":57");
    assertThat(merged("LPOS k item3 RANK -1")).isEqualTo(":3");
    assertThat(merged("LREM k 0 item40")).isEqualTo(":1");
    assertThat(listed).isBetween(3L, 12L);
  }
}
