package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.restore.Archive;
import dev.torc.cluster.sim.restore.RestoreMutant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Orders of events that few seeds of {@code RestoreSimulationTest} draw. Each also runs with its mutant. */
class RestoreScheduleTest {
  /** Each node closes a time within this one. */
  private static final long CLOSING_MILLIS = SimConfig.SKEW_MILLIS + 3_000;
  private static final long AHEAD_MILLIS = 3_000;
  private static final long MAX_REAPING_MILLIS = 60_000;

  private static final class Logged extends Schedule {
    private final RestoreMutant mutant;
    private Archive archive;

    Logged(RestoreMutant mutant) {
      this.mutant = mutant;
      begin(3, false, "k", "source").withQuickDisks();
    }

    @Override
    void beforeStart() {
      archive = new Archive(cluster, mutant);
      cluster.compare();
    }

    @Override
    public long closeTime(Ledger<?> ledger, long millis) {
      return mutant.closeTime(ledger, millis);
    }

    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      return List.of(mutant.received(message));
    }

    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return mutant.toLedger(step);
    }

    void run(String line) {
      run(0, line);
    }

    /** The node executes it itself. */
    void run(int node, String line) {
      assertThat(sendAlone(node, line).outcome()).isInstanceOf(Outcome.Executed.class);
    }

    /** The first node writes a key with a fast clock. Returns the true time after that. */
    long writeAhead(long aheadMillis) {
      cluster.node(0).setClock(aheadMillis);
      run("SET source v");
      pass(100);
      return archive.nowMillis();
    }

    /** The commit times of the batches from now on. */
    List<Long> commitTimes() {
      var times = new ArrayList<Long>();
      cluster.watch(step -> {
        if (step instanceof BatchStep.Prepare it) {
          times.add(it.batch().header().commitMillis());
        }
      });
      return times;
    }

    void awaitReaping() {
      cluster.kernel().await(MAX_REAPING_MILLIS, 500, this::isReaped);
      assertThat(isReaped()).isTrue();
    }

    private boolean isReaped() {
      return cluster.nodes().stream().allMatch(node -> node.disk().store().records().isEmpty());
    }

    /** The key at this moment, from the last backup. */
    List<String> restored(long atMillis) {
      pass(CLOSING_MILLIS);
      var backup = archive.backups().getLast();
      assertThat(archive.reachOf(backup).orElseThrow().contains(atMillis)).isTrue();
      return archive.restore(backup, atMillis).get("k");
    }
  }

  private static <T> void assertOnlyMutantFails(RestoreMutant mutant, Function<Logged, T> schedule, T right) {
    assertThat(schedule.apply(new Logged(RestoreMutant.NONE))).isEqualTo(right);
    assertThat(schedule.apply(new Logged(mutant))).as("with %s", mutant).isNotEqualTo(right);
  }

  @Test
  void aCopyComesNoEarlierThanItsSource() {
    assertOnlyMutantFails(RestoreMutant.IGNORES_WHAT_IT_HAS_READ, test -> {
      long atMillis = test.writeAhead(AHEAD_MILLIS) + AHEAD_MILLIS / 2;
      test.run(1, "COPY source k");
      return List.of(test.restored(atMillis), test.restored(atMillis + AHEAD_MILLIS));
    }, List.of(List.of(), List.of("v")));
  }

  @Test
  void theVersionOfAWrittenKeyPassesTheCommitTimeOn() {
    var test = new Logged(RestoreMutant.NONE);
    var times = test.commitTimes();
    test.writeAhead(AHEAD_MILLIS);
    test.run(1, "COPY source k");
    test.pass(100);
    test.run(2, "APPEND k w");
    assertThat(Set.copyOf(times)).hasSize(1);
  }

  @Test
  void aWriteComesNoEarlierThanWhatItsNodeHasRead() {
    var test = new Logged(RestoreMutant.NONE);
    long atMillis = test.writeAhead(AHEAD_MILLIS) + AHEAD_MILLIS / 2;
    test.run(1, "GET source");
    test.run(1, "SET k v");
    assertThat(test.restored(atMillis)).isEmpty();
  }

  /** The next executor has read the key before the first batch was merged, and gets only the kept reply. */
  @Test
  void aKeptReplyHasTheTimeOfItsBatch() {
    var test = new Logged(RestoreMutant.NONE);
    var times = test.commitTimes();
    test.cluster.node(0).setClock(AHEAD_MILLIS);
    var forwards = test.watch((node, effect) -> effect instanceof Effect.Send it
        && it.message() instanceof PeerMessage.Forward);
    var steps = test.hold(BatchStep.Prepare.class, 1);
    var answers = test.hold((node, effect) -> effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Forwarded);
    test.prefer(2, 0);
    test.prefer(0, 0);
    test.send(2, "SET source v");
    test.passUntil(() -> !forwards.isEmpty());
    test.cluster.node(2)
        .perform(new Effect.Send(test.cluster.node(1).id(), ((Effect.Send) forwards.getFirst()).message()));
    steps.awaitOne();
    answers.awaitOne();
    long commitMillis = Collections.max(times);
    assertThat(commitMillis).isGreaterThan(test.archive.nowMillis());
    steps.release();
    test.pass(100);
    times.clear();
    test.prefer(1, 1);
    test.run(1, "SET k v");
    assertThat(times).containsOnly(commitMillis);
  }

  @Test
  void aFenceDelaysNoWriteInARestore() {
    assertOnlyMutantFails(RestoreMutant.TAKES_THE_STAMP, test -> {
      var fence = new BatchStep.Fence(new SlotRange(0, 0), test.archive.nowMillis() + SimConfig.SKEW_MILLIS,
          OptionalLong.empty());
      test.cluster.nodes().forEach(node -> node.perform(new Effect.Store(Effect.Store.UNANSWERED, fence)));
      test.pass(100);
      test.run("SET k v");
      return test.restored(test.archive.nowMillis());
    }, List.of("v"));
  }

  @Test
  void aTimeBeyondTheSkewIsNotFollowed() {
    var test = new Logged(RestoreMutant.NONE);
    test.cluster.nodes().forEach(node -> test.archive.setReachable(node.index(), false));
    test.cluster.nodes().forEach(node -> node.setClock(10 * SimConfig.SKEW_MILLIS));
    test.run("SET source v");
    test.pass(100);
    test.cluster.nodes().forEach(node -> node.setClock(0));
    var times = test.commitTimes();
    test.sendAlone(1, "COPY source k");
    test.passUntil(() -> !times.isEmpty());
    assertThat(times.getFirst()).isBetween(test.archive.nowMillis() - 100, test.archive.nowMillis());
  }

  @Test
  void besideFormatSixNoBatchHasACommitTime() {
    var test = new Logged(RestoreMutant.NONE);
    test.cluster.nodes().forEach(node -> node.coordinators().forEach(loop -> loop.onFormat(Format.SIXTH)));
    var times = test.commitTimes();
    test.run("SET k v");
    assertThat(times).containsOnly(BatchHeader.NO_COMMIT_TIME);
  }

  @Test
  void anAcknowledgedBatchIsRestoredHoweverLongItLocks() {
    assertOnlyMutantFails(RestoreMutant.CLOSES_PAST_LOCKS, test -> {
      var outcomes = test.hold((node, effect) -> SimNode.stepOf(effect)
          .filter(it -> it instanceof BatchStep.End || it instanceof BatchStep.Recover).isPresent());
      test.run("SET k v");
      long atMillis = test.archive.nowMillis();
      test.pass(CLOSING_MILLIS);
      outcomes.release();
      return test.restored(atMillis);
    }, List.of("v"));
  }

  @Test
  void aBatchThatArrivesAfterItsTimeWasClosedGetsALaterOne() {
    assertOnlyMutantFails(RestoreMutant.VOTES_FOR_CLOSED_TIMES, test -> {
      var votes = test.hold((node, effect) -> SimNode.stepOf(effect).filter(BatchStep.class::isInstance).isPresent());
      var sent = test.send(test.replicas("k")[0], "SET k v");
      votes.awaitOne();
      long atMillis = test.archive.nowMillis();
      test.pass(CLOSING_MILLIS);
      votes.release();
      assertThat(sent.reply()).isEqualTo("+OK");
      assertThat(test.restored(test.archive.nowMillis())).containsExactly("v");
      return test.restored(atMillis).equals(test.archive.ofAllChanges(atMillis).get("k"));
    }, true);
  }

  @Test
  void noMemberReturnsInASetThatWasReapedAndCreatedAgain() {
    assertOnlyMutantFails(RestoreMutant.KEEPS_THE_LAST_ROOT, test -> {
      test.run("SADD k old");
      test.run("DEL k");
      test.awaitReaping();
      test.run("SADD k new");
      return test.restored(test.archive.nowMillis());
    }, List.of("new"));
  }

  /** The late node gets the tombstone by a repair, which it does not log. */
  @Test
  void noReapedValueReturnsWithALateUpload() {
    assertOnlyMutantFails(RestoreMutant.MERGES_OLD_ROWS, test -> {
      test.archive.setReachable(2, false);
      test.run("SET k v");
      test.pass(100);
      test.cluster.node(2).stop(false);
      test.pass(1_000);
      test.run("DEL k");
      test.pass(1_000);
      test.cluster.node(2).start();
      test.awaitReaping();
      test.archive.backUp();
      test.archive.setReachable(2, true);
      test.pass(SimConfig.SKEW_MILLIS);
      return test.restored(test.archive.nowMillis());
    }, List.of());
  }
}
