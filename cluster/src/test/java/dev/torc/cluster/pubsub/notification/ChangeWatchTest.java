package dev.torc.cluster.pubsub.notification;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The feed of one node and the watch of another, with the reports between them. */
class ChangeWatchTest {
  private static final NodeId WRITER = new NodeId(1);
  private static final NodeId READER = new NodeId(2);
  private static final List<NodeId> UP = List.of(WRITER);
  private static final long SETTLE_MILLIS = 3_000;
  private static final long LIFE_MILLIS = 60_000;
  private static final long TICK_MILLIS = 250;
  private static final ChangedKeys A = settled("a");

  private ChangeFeed feed = new ChangeFeed(WRITER, SETTLE_MILLIS, LIFE_MILLIS, 100);
  private final ChangeWatch watch = new ChangeWatch(UP, SETTLE_MILLIS, LIFE_MILLIS, 0);

  private static ChangedKeys settled(String name) {
    return new ChangedKeys(List.of(Bytes.of(name)), false, true);
  }

  private List<ChangeReport> reports() {
    var reports = new ArrayList<ChangeReport>();
    feed.drain((node, report) -> reports.add(ChangeReport.decode(report.encoded())));
    return reports;
  }

  private ChangedKeys renew(long now) {
    return watch.onReport(feed.onSubscribed(READER, now), now);
  }

  private List<Long> drops(List<NodeId> peers, long from, long to) {
    return LongStream.iterate(from, now -> now <= to, now -> now + TICK_MILLIS)
        .filter(now -> watch.onTick(peers, now).isEverything()).boxed().toList();
  }

  @Test
  void clientsWaitUntilEachPeerHasAnsweredButNotForLong() {
    assertThat(watch.isOpen(ChangeWatch.OPENING_MILLIS - 1)).isFalse();
    assertThat(watch.isOpen(ChangeWatch.OPENING_MILLIS)).isTrue();
    assertThat(renew(5)).as("writes before the first report are not known").isEqualTo(ChangedKeys.EVERYTHING);
    assertThat(watch.isOpen(5)).isTrue();
  }

  @Test
  void anUnbrokenStreamInvalidatesOnlyItsKeys() {
    renew(0);
    feed.onChanged(A, 1);
    feed.onChanged(A, 1);
    assertThat(reports().stream().map(report -> watch.onReport(report, 2))).containsExactly(A);
    assertThat(renew(250)).isEqualTo(ChangedKeys.NONE);
    assertThat(drops(UP, 250, 3_000)).isEmpty();
  }

  @Test
  void theLossOfTheLastReportShowsAtTheNextRenewal() {
    renew(0);
    feed.onChanged(A, 1);
    assertThat(reports()).hasSize(1);
    assertThat(renew(250)).isEqualTo(ChangedKeys.EVERYTHING);
    assertThat(renew(500)).isEqualTo(ChangedKeys.NONE);
  }

  @Test
  void theReportOfAnotherStreamDoesNotFollowWhateverItsNumberIs() {
    renew(0);
    feed = new ChangeFeed(WRITER, SETTLE_MILLIS, LIFE_MILLIS, 200);
    feed.onSubscribed(READER, 100);
    assertThat(renew(250)).isEqualTo(ChangedKeys.EVERYTHING);
  }

  @Test
  void aSubscriptionEndsUnlessItIsRenewed() {
    renew(0);
    feed.onTick(0, ChangeFeed.LEASE_MILLIS);
    assertThat(feed.hasSubscribers()).isFalse();
    assertThat(renew(ChangeFeed.LEASE_MILLIS)).isEqualTo(ChangedKeys.EVERYTHING);
  }

  @Test
  void aSilentPeerCausesADropEachSecondUntilItIsDown() {
    renew(0);
    assertThat(drops(UP, 0, 8_500)).containsExactly(3_000L, 4_000L, 5_000L, 6_000L, 7_000L, 8_000L);
    assertThat(drops(List.of(), 8_750, 14_750)).containsExactly(9_000L);
  }

  @Test
  void theDropsForADeadPeerGetRarerAndEndAfterTheLifeOfItsRequests() {
    renew(0);
    assertThat(drops(List.of(), 0, 600_000)).containsExactly(3_000L, 4_000L, 5_000L, 6_000L, 12_000L, 24_000L, 48_000L,
        6_000 + LIFE_MILLIS);
  }

  @Test
  void theRequestsOfAPeerMayStillCommitAfterItsRestart() {
    renew(0);
    feed = new ChangeFeed(WRITER, SETTLE_MILLIS, LIFE_MILLIS, 200);
    assertThat(LongStream.iterate(250, now -> now < 600_000, now -> now + TICK_MILLIS)
        .filter(now -> renew(now).isEverything() || watch.onTick(UP, now).isEverything()))
        .containsExactly(250L, 6_250L, 18_250L, 42_250L, 250 + LIFE_MILLIS);
  }

  @Test
  void aWriteWithoutAMajorityIsReportedAgainWhenItHasSettled() {
    feed.onChanged(new ChangedKeys(A.names(), false, false), 0);
    feed.onChanged(settled("b"), 0);
    assertThat(feed.onTick(0, SETTLE_MILLIS - 1)).isEqualTo(ChangedKeys.NONE);
    assertThat(feed.onTick(0, SETTLE_MILLIS)).isEqualTo(A);
    assertThat(feed.onTick(0, 2 * SETTLE_MILLIS)).isEqualTo(ChangedKeys.NONE);
  }

  @Test
  void anUncertainWriteInvalidatesEverythingUntilItsRequestCannotCommit() {
    feed.onUncertain(0);
    assertThat(LongStream.iterate(0, now -> now < 600_000, now -> now + TICK_MILLIS)
        .filter(now -> feed.onTick(0, now).isEverything())).containsExactly(6_000L, 18_000L, 42_000L, LIFE_MILLIS);
  }

  @Test
  void hintsAndRepairsInvalidateEverythingOnceASecondAndAfterTheLastOne() {
    assertThat(LongStream.iterate(0, now -> now < 20_000, now -> now + TICK_MILLIS)
        .filter(now -> feed.onTick(Math.min(now, 2_000), now).isEverything())).containsExactly(1_250L, 2_250L, 3_250L);
  }

  @Test
  void manyKeysLeaveInSmallReportsAndTooManyAsEverything() {
    renew(0);
    IntStream.range(0, 5_000).forEach(i -> feed.onChanged(settled("key:" + i), 0));
    var reports = reports();
    assertThat(reports).allMatch(report -> report.encoded().size() < 2 * ChangeFeed.REPORT_BYTES);
    assertThat(reports.stream().flatMap(report -> watch.onReport(report, 0).names().stream())).hasSize(5_000);

    IntStream.range(0, ChangeFeed.MOST_BYTES / 80)
        .forEach(i -> feed.onChanged(new ChangedKeys(List.of(Bytes.of("key:" + i)), false, false), 0));
    assertThat(reports().stream().map(ChangeReport::keys)).containsExactly(ChangedKeys.EVERYTHING);
    assertThat(feed.onTick(0, SETTLE_MILLIS)).isEqualTo(ChangedKeys.EVERYTHING);
  }

  @Test
  void eachWriteIsInvalidatedWithinTheSilenceWhateverIsLost() {
    for (long seed = 0; seed < 200; seed++) {
      assertThat(longestStaleMillis(new SplittableRandom(seed))).as("seed " + seed)
          .isLessThanOrEqualTo(ChangeWatch.SILENT_MILLIS + TICK_MILLIS);
    }
  }

  /** Each direction of the link fails for a while, single messages are lost, and the writer restarts. */
  private long longestStaleMillis(SplittableRandom random) {
    var reader = new ChangeWatch(UP, SETTLE_MILLIS, LIFE_MILLIS, 0);
    var stale = new TreeMap<Bytes, Long>();
    Consumer<ChangedKeys> drop = keys -> stale.keySet()
        .removeIf(it -> keys.isEverything() || keys.names().contains(it));
    boolean asks = true;
    boolean answers = true;
    long longest = 0;
    feed = new ChangeFeed(WRITER, SETTLE_MILLIS, LIFE_MILLIS, random.nextLong());
    for (long now = 0; now < 200_000; now += TICK_MILLIS) {
      asks ^= random.nextInt(asks ? 150 : 50) == 0;
      answers ^= random.nextInt(answers ? 150 : 20) == 0;
      feed = random.nextInt(100) == 0 ? new ChangeFeed(WRITER, SETTLE_MILLIS, LIFE_MILLIS, random.nextLong()) : feed;
      var written = settled("key" + random.nextInt(1_000));
      stale.putIfAbsent(written.names().getFirst(), now);
      feed.onChanged(written, now);
      var sent = reports();
      if (asks) {
        sent.add(feed.onSubscribed(READER, now));
      }
      for (var report : sent) {
        if (answers && random.nextInt(20) > 0) {
          drop.accept(reader.onReport(report, now));
        }
      }
      feed.onTick(0, now);
      drop.accept(reader.onTick(UP, now));
      for (long since : stale.values()) {
        longest = Math.max(longest, now - since);
      }
    }
    return longest;
  }
}
