package dev.torc.cluster.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.CollectionSimulation;
import dev.torc.cluster.sim.Liveness;
import dev.torc.cluster.sim.OneServerSimulation;
import dev.torc.cluster.sim.RequirementSimulation;
import dev.torc.cluster.sim.Sickness;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.workload.CounterWorkload;
import dev.torc.cluster.sim.workload.PipelineWorkload;
import dev.torc.cluster.sim.workload.QueueWorkload;
import dev.torc.cluster.sim.workload.RepeatingWorkload;
import dev.torc.cluster.sim.workload.SortedSetWorkload;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Removes one safety mechanism at a time and checks that the simulation finds each mutant. {@link KnownBad} has the
 * invariant that each mutant breaks, and where it is sought. The search tries seeds in order until one kills the
 * mutant. The same seed must pass without it.
 */
@Tag("system")
class KnownBadTest {
  private static final int MAX_SEEDS = 200;
  private static final Set<List<?>> CHECKED = ConcurrentHashMap.newKeySet();

  /** The clients of a run whose faults the seed draws. */
  enum Run implements Trial {
    STRINGS,
    MOVES,
    EXPIRIES,
    COMMANDS,
    ELEMENTS,
    SORTED_SETS,
    COUNTERS,
    REPETITIONS,
    PIPELINES,
    QUEUES,
    REQUIREMENTS,
    ONE_SERVER,
    WRONG_CLOCK;

    @Override
    public boolean fits(long seed) {
      return switch (this) {
        case STRINGS, MOVES, EXPIRIES, COMMANDS, PIPELINES, QUEUES, REQUIREMENTS, ONE_SERVER -> true;
        case ELEMENTS, SORTED_SETS, COUNTERS -> CollectionSimulation.isSafe(seed);
        case WRONG_CLOCK -> !SimConfig.of(seed).mayLoseWrites();
        case REPETITIONS -> !SimConfig.of(seed).farJumps();
      };
    }

    @Override
    public Map<Invariant, String> broken(Mutant mutant, long seed) {
      return switch (this) {
        case STRINGS, MOVES -> Simulation.run(seed, mutant, false, this == MOVES).broken();
        case EXPIRIES -> Simulation.runExpiries(seed, mutant);
        case COMMANDS -> CollectionSimulation.runCommands(seed, mutant, null);
        case ELEMENTS -> CollectionSimulation.run(seed, mutant, null);
        case SORTED_SETS -> CollectionSimulation.run(seed, mutant, null, SortedSetWorkload::new);
        case COUNTERS -> CollectionSimulation.run(seed, mutant, null, CounterWorkload::new);
        case REPETITIONS -> CollectionSimulation.run(seed, mutant, null, RepeatingWorkload::new);
        case PIPELINES -> CollectionSimulation.run(seed, mutant, null, PipelineWorkload::new);
        case ONE_SERVER -> OneServerSimulation.broken(seed, mutant);
        case REQUIREMENTS -> RequirementSimulation.run(seed, mutant, false).broken();
        case WRONG_CLOCK -> Liveness.run(seed, Sickness.CLOCK_AHEAD, mutant);
        case QUEUES -> CollectionSimulation.run(seed, mutant, null, QueueWorkload::new);
      };
    }
  }

  enum KnownBad {
    ONE_IS_A_WRITE_QUORUM(Invariant.READS_SEE_WRITES, ShellMutants.OneIsAWriteQuorum::new),
    ONE_IS_A_READ_QUORUM(Invariant.READS_SEE_WRITES, ShellMutants.OneIsAReadQuorum::new),
    COUNTS_DUPLICATES(Invariant.ACKNOWLEDGED_BY_ENOUGH, ShellMutants.CountsDuplicates::new, Need.DUPLICATES,
        Need.LOST_MESSAGES),
    FORGETS_THE_DATABASE(Invariant.ACKNOWLEDGED_BY_ENOUGH, ShellMutants.ForgetsTheDatabase::new),
    REUSES_IDS(Invariant.BATCH_HAS_ONE_OUTCOME, ShellMutants.ReusesIds::new),
    SESSION_READS_WHAT_COMES(Invariant.SESSIONS_SEE_WHAT_THEY_SAW, BoundMutants.AnswersWithWhatItHas::new),
    SESSION_TAKES_ABSENCE_FOR_REAPED(Invariant.SESSIONS_SEE_WHAT_THEY_SAW, BoundMutants.TakesAbsenceForReaped::new,
        NamedSchedule.ISOLATED_AND_AHEAD),
    SESSION_WRITES_BLINDLY(Invariant.SESSIONS_SEE_WHAT_THEY_SAW, BoundMutants.WritesWithoutTheSession::new),
    ANSWERS_WITH_WHAT_IT_HAS(Invariant.AFTER_IS_SEEN, BoundMutants.AnswersWithWhatItHas::new),
    BELIEVES_THE_CLOCK(Invariant.STALENESS_IS_TRUE, BoundMutants.BelievesTheClock::new,
        NamedSchedule.ISOLATED_AND_AHEAD),
    CONFIRMS_WHAT_IS_ABSENT(Invariant.CONFIRMED_IS_HELD, BoundMutants.ConfirmsWhatIsAbsent::new, Need.BUSY_CLIENTS,
        Need.LOST_MESSAGES),
    CONFIRMS_UNSYNCED(Invariant.CONFIRMED_IS_HELD, BoundMutants.ConfirmsUnsynced::new, Need.BUSY_CLIENTS,
        Need.UNSYNCED_WRITES),
    ANSWERS_BEFORE_REPAIR(Invariant.READS_ARE_MONOTONIC, ShellMutants.AnswersBeforeRepair::new, Need.BUSY_CLIENTS,
        Need.LOST_MESSAGES),
    JOINS_A_RUNNING_READ(Invariant.READS_SEE_WRITES, ReplyMutants.JoinsWhatRuns::ofReads, Need.HOT_KEY),
    JOINS_A_RUNNING_WRITE(Invariant.REPLACED_BY_A_LATER_WRITE, ReplyMutants.JoinsWhatRuns::ofWrites, Need.HOT_KEY),
    TAKES_VERSIONS_FOR_RECORDS(Invariant.NO_SIBLING_LOST, ShellMutants.TakesVersionsForRecords::new),
    LENDS_ITS_OWN_ACTOR(Invariant.NO_SIBLING_LOST, LendingMutants.LendsItsOwnActor::new, Need.BUSY_CLIENTS),
    LENDS_AN_ACTOR_TWICE(Invariant.NO_SIBLING_LOST, LendingMutants.LendsAnActorTwice::new, Need.BUSY_CLIENTS),
    TAKES_LATE_MESSAGES(Invariant.LATE_IS_REFUSED,
        ShellMutants.TakesLateMessages::new, Need.LATE_MESSAGES),
    REFUSES_WHAT_IS_UNCERTAIN(Invariant.REFUSED_IS_NOT_APPLIED,
        ShellMutants.RefusesWhatIsUncertain::new),
    TAKES_WHATEVER_COMES(Invariant.QUEUES_ARE_BOUNDED,
        ShellMutants.TakesWhateverComes::new, Need.STORMS),
    SCANS_ITSELF(Invariant.SCANS_FIND_ALL,
        ShellMutants.ScansItself::new),
    ANSWERS_BEFORE_SYNC(Invariant.ACKNOWLEDGED_IS_KEPT,
        StoreMutants.AnswersBeforeSync::new, NamedSchedule.POWER_CUT_OF_ALL),
    RULE_1_IMPLIED_DOTS(Invariant.NO_SIBLING_LOST,
        StoreMutants.ImpliedDots::new),
    RULE_2_KEEPS_ITS_ACTORS(Invariant.NO_SIBLING_LOST,
        StoreMutants.KeepsItsActors::new, Need.UNSYNCED_WRITES, Need.POWER_CUTS, Need.DISK_ERRORS, Need.BUSY_CLIENTS),
    RULE_2_UNREADABLE_IS_ABSENT(Invariant.READS_SEE_WRITES,
        StoreMutants.UnreadableIsAbsent::new, Need.DISK_ERRORS, Need.BUSY_CLIENTS, Need.THREE_REPLICAS),
    RULE_3_SENDS_A_LONE_SIBLING(Invariant.NO_SIBLING_LOST,
        ShellMutants.SendsALoneSibling::new),
    RULE_4_DOTS_FROM_THE_WALL(Invariant.NO_SIBLING_LOST,
        StoreMutants.DotsFromTheWall::new),
    RULE_5_BLIND_SUPERSEDES_NOTHING(Invariant.NOTHING_SUPERSEDED_RETURNS,
        StoreMutants.BlindSupersedesNothing::new),
    RULE_6_FOLDS_WITHOUT_BOUND(Invariant.CLOCKS_STAY_WITHIN_SKEW,
        StoreMutants.FoldsWithoutBound::new, Need.FAR_CLOCKS),
    RULE_7_BELIEVES_FORGED_CONTEXTS(Invariant.NO_SIBLING_LOST,
        StoreMutants.BelievesForgedContexts::new, NamedSchedule.ISOLATED_AND_AHEAD),
    RULE_8_DROPS_WHAT_EXPIRED(Invariant.NOTHING_SUPERSEDED_RETURNS,
        StoreMutants.DropsWhatExpired::new),
    RULE_9_PRUNES_LIVE_ACTORS(Invariant.NOTHING_SUPERSEDED_RETURNS,
        StoreMutants.PrunesLiveActors::new),
    REAPS_WITHOUT_GRACE(Invariant.NOTHING_SUPERSEDED_RETURNS,
        StoreMutants.ReapsWithoutGrace::new, Need.LATE_MESSAGES, Need.REAPING),
    REAPS_BY_AGE(Invariant.NOTHING_SUPERSEDED_RETURNS,
        StoreMutants.ReapsByAge::new),
    REAPS_WHAT_IS_ALIVE(Invariant.REAPED_IS_DELETED_EVERYWHERE, ReapMutants.ReapsWhatIsAlive::new, Need.REAPING),
    REAPS_ON_THE_FIRST_WORD(Invariant.REAPED_IS_DELETED_EVERYWHERE, ReapMutants.AgreesWithTheFirst::new,
        Need.LOST_MESSAGES, Need.REAPING),
    MERGES_NO_TOMBSTONES(Invariant.NO_SIBLING_LOST,
        StoreMutants.MergesNoTombstones::new),
    MERGES_INTO_OUTLINES(Invariant.REPLICAS_CONVERGE, StoreMutants.MergesIntoOutlines::new),
    TREES_NOTE_NO_MERGES(Invariant.TREES_ARE_OF_THE_RECORDS, TreeMutants.NotesNoMerges::new),
    SEES_NO_DIFFERENCE(Invariant.REPLICAS_CONVERGE, TreeMutants.SeesNoDifference::new, Need.LOST_MESSAGES),
    LISTS_NOTHING(Invariant.REPLICAS_CONVERGE, TreeMutants.ListsNothing::new, Need.LOST_MESSAGES),
    LAST_WRITE_WINS(Invariant.NO_SIBLING_LOST,
        StoreMutants.LastWriteWins::new),

    RECOVERY_COMES_BACK_AS_IT_WAS(Invariant.COMMANDS_ARE_SERIALIZABLE, RecoveryMutants.ComesBackAsItWas::new,
        NamedSchedule.LOST_DISK_IN_MAJORITY),

    FAST_PATH_OF_A_MAJORITY(Invariant.BATCH_HAS_ONE_OUTCOME, BatchMutants.FastPathOfAMajority::new, Run.COMMANDS,
        Need.BUSY_CLIENTS, Need.LOST_MESSAGES),
    VOTES_BEFORE_THE_SYNC(Invariant.COMMANDS_ARE_SERIALIZABLE, BatchMutants.VotesBeforeTheSync::new,
        NamedSchedule.POWER_CUTS_BESIDE_BATCHES),
    ABORTS_WITHOUT_EVIDENCE(Invariant.BATCH_HAS_ONE_OUTCOME, BatchMutants.DeniesItsVote::new, Run.COMMANDS,
        Need.BUSY_CLIENTS, Need.LOST_MESSAGES),
    COMMITS_WITHOUT_MAJORITIES(Invariant.COMMANDS_ARE_SERIALIZABLE, BatchMutants.FakesAVote::new, Run.COMMANDS),
    IGNORES_WHAT_IS_ACCEPTED(Invariant.BATCH_HAS_ONE_OUTCOME, BatchMutants.HidesWhatItHasAccepted::new, Run.COMMANDS,
        Need.BUSY_CLIENTS, Need.LOST_MESSAGES),
    TAKES_ANY_FINGERPRINT(Invariant.COMMANDS_ARE_SERIALIZABLE, BatchMutants.TakesAnyFingerprint::new, Run.COMMANDS),

    BATCH_MISSES_A_PLAIN_WRITE(Invariant.STRONG_SEES_WRITES, BatchMutants.TakesAnyFingerprint::new),
    LOCKS_ONLY_WRITTEN_KEYS(Invariant.COMMANDS_ARE_SERIALIZABLE, BatchMutants.LocksOnlyWrittenKeys::new,
        NamedSchedule.WRITE_SKEW),
    CHECKS_PAST_LOCKS(Invariant.COMMANDS_ARE_SERIALIZABLE, BatchMutants.ChecksPastLocks::new, Run.COMMANDS),
    KEEPS_NO_REPLIES(Invariant.APPLIED_ONCE, BatchMutants.KeepsNoReplies::new, Run.COMMANDS),
    NEVER_FORGETS(Invariant.NO_LOCK_STAYS, BatchMutants.NeverForgets::new, Run.COMMANDS),
    READS_PAST_LOCKS(Invariant.COMMANDS_ARE_SERIALIZABLE, BatchMutants.ReadsPastLocks::new, Run.COMMANDS,
        Need.BUSY_CLIENTS),

    HINT_COUNTS_AT_A_QUORUM(Invariant.ACKNOWLEDGED_BY_ENOUGH,
        HintMutants.CountsAtAQuorum::new),
    SLOPPY_IS_ONE(Invariant.SLOPPY_IS_QUORUM, HintMutants.SloppyIsOne::new),
    TAKES_LATE_FOR_SILENT(Invariant.SLOPPY_IS_QUORUM, HintMutants.TakesLateForSilent::new),
    TAKES_FAR_FOR_SILENT(Invariant.DISTANCE_IS_NO_FAULT, HintMutants.TakesLateForSilent::new, Run.REQUIREMENTS,
        Need.NO_FAULT),
    TAKES_ONE_FOR_A_SLOPPY_QUORUM(Invariant.READS_SEE_WRITES, HintMutants.TakesOneForASloppyQuorum::new),
    HINT_DROPPED_UNDER_WAY(Invariant.HINTS_REACH_THEIR_OWNER,
        HintMutants.DropsWhatIsUnderWay::new),
    HINT_DROPPED_BEFORE_SYNC(Invariant.HINTS_REACH_THEIR_OWNER,
        BoundMutants.ConfirmsUnsynced::new, Need.UNSYNCED_WRITES),
    HINT_DELIVERED_TO_SOMEBODY_ELSE(Invariant.HINTS_REACH_THEIR_OWNER,
        HintMutants.DeliversToSomebodyElse::new),
    HINT_STORED_WITHOUT_ROOM(Invariant.HINTS_ARE_BOUNDED, HintMutants.StoresWithoutRoom::new, Need.FEW_HINTS),
    HINT_NEVER_DROPPED(Invariant.HINTS_DRAIN, VersionMutants.LetsNoHintGo::new),
    TAKES_QUESTIONS_FOR_NEWS(Invariant.VERSIONS_COVER_WHAT_WAS_SEEN, VersionMutants.TakesQuestionsForNews::new),
    OVERWRITES_WITH_THE_LATEST(Invariant.NOTHING_SEEN_IS_FORGOTTEN, VersionMutants.OverwritesWithTheLatest::new),
    RULE_4_DOTS_BEFORE_THEIR_PAST(Invariant.DOTS_FOLLOW_THEIR_PAST, StoreMutants.DotsFromTheWall::new),
    TAKES_NOTHING_IN_AFTER_A_LOSS(Invariant.REPLICAS_AGREE, VersionMutants.TakesNothingInAfterALoss::new),
    EXPIRE_KEEPS_ONE_SIBLING(Invariant.NO_SIBLING_LOST, VersionMutants.ExpireKeepsOneSibling::new, Run.EXPIRIES,
        Need.BUSY_CLIENTS),
    KEEPS_ITS_OWN_EXPIRY(Invariant.LAST_EXPIRY_HOLDS, VersionMutants.KeepsItsOwnExpiry::new, Run.EXPIRIES),
    TAKES_CLOCKS_FOR_EQUAL(Invariant.HONEST_CONTEXTS_ARE_TAKEN, VersionMutants.TakesClocksForEqual::new),

    ANSWERS_TWICE(Invariant.ANSWERED_ONCE, ReplyMutants.AnswersTwice::new),
    STAMPS_TWICE(Invariant.COMMANDS_ARE_SERIALIZABLE, ReplyMutants.StampsTwice::new, Run.COMMANDS, Need.KEPT_WRITES,
        Need.BUSY_CLIENTS),
    ASKS_ONLY_ITSELF(Invariant.LATER_WRITE_IS_SHOWN, LendingMutants.AsksOnlyItself::new,
        NamedSchedule.SLOW_AFTER_MISSED_WRITE),
    IS_ONE_ANSWER_LATE(Invariant.ANSWERS_BELONG, ReplyMutants.IsOneAnswerLate::new),
    NEVER_TRUSTS_AGAIN(Invariant.RECOVERS, ReplyMutants.NeverTrustsAgain::new),
    NEVER_GIVES_UP(Invariant.NOTHING_STAYS_OPEN, ReplyMutants.NeverGivesUp::new),
    RUNS_OUT_OF_CHANCE(Invariant.NEVER_THROWS, ReplyMutants.RunsOutOfChance::new),
    MOVES_IN_ONE_STEP(Invariant.READS_SEE_WRITES, MovingMutants.MovesInOneStep::new, Run.MOVES, Need.BUSY_CLIENTS),
    HANDS_OVER_TOO_SOON(Invariant.RECOVERS, MovingMutants.HandsOverTooSoon::new, Run.MOVES, Need.NO_FAULT),
    NEW_OWNER_COPIES_NOTHING(Invariant.RECOVERS, RecoveryMutants.CopiesNothing::new, Run.MOVES),
    DROPS_AT_ONCE(Invariant.HINTS_REACH_THEIR_OWNER, MovingMutants.DropsAtOnce::new, Run.MOVES),
    FORGETS_WHAT_IS_DELETED(Invariant.ELEMENTS_ARE_AS_WRITTEN, CollectionMutants.ForgetsWhatIsDeleted::new,
        Run.ELEMENTS),
    REPEATS_THE_SUM_OF_A_PAGE(Invariant.ELEMENTS_ARE_AS_WRITTEN, CollectionMutants.RepeatsTheSumOfAPage::new,
        Run.ELEMENTS, Need.BUSY_CLIENTS, Need.LOST_MESSAGES),
    HAS_ONE_SUM(Invariant.ELEMENTS_ARE_AS_WRITTEN, CollectionMutants.HasOneSum::new, Run.SORTED_SETS, Need.BUSY_CLIENTS,
        Need.LOST_MESSAGES),
    KEEPS_FIRST_SCORE(Invariant.ELEMENTS_ARE_AS_WRITTEN, CollectionMutants.KeepsFirstScore::new, Run.SORTED_SETS),
    DELETES_WITH_A_TOMBSTONE(Invariant.COUNTERS_ARE_RIGHT, CounterMutants.DeletesWithATombstone::new, Run.COUNTERS),
    SHARES_ONE_TOTAL(Invariant.COUNTERS_ARE_RIGHT, CounterMutants.SharesOneTotal::new, Run.COUNTERS),
    LENDS_A_DOT_FOR_ANY_RECORD(Invariant.COUNTERS_ARE_RIGHT, LendingMutants.LendsADotForAnyRecord::new, Run.COUNTERS),
    STARTS_ALL_AT_ONCE(Invariant.PIPELINES_KEEP_THEIR_ORDER, PathMutants.StartsAllAtOnce::new, Run.PIPELINES),
    FORGETS_WEAK_WRITES(Invariant.PIPELINES_KEEP_THEIR_ORDER, PathMutants.ForgetsWeakWrites::new, Run.PIPELINES,
        Need.KEPT_WRITES, Need.BUSY_CLIENTS),
    FOLLOWS_ITS_OWN_CLOCK(Invariant.NOTHING_ENDS_EARLY, ShellMutants.FollowsItsOwnClock::new, Run.WRONG_CLOCK),
    IS_PLAIN_BY_DEFAULT(Invariant.IS_ONE_SERVER, PathMutants.IsPlainByDefault::new, Run.ONE_SERVER),
    MERGES_POPS(Invariant.ITEMS_ARE_TAKEN_ONCE, PathMutants.MergesPops::new, Run.QUEUES),
    MERGES_AT_ANY_LEVEL(Invariant.COMMANDS_ARE_SERIALIZABLE, PathMutants.MergesAtAnyLevel::new, Run.COMMANDS,
        Need.BUSY_CLIENTS),
    TAKES_A_MAJORITY_FOR_ALL(Invariant.ALL_ASKS_EVERY_REPLICA, RequirementMutants.TakesAMajorityForAll::new,
        Run.REQUIREMENTS),
    ORDERS_AT_A_MAJORITY(Invariant.COMMANDS_SEE_WRITES, RequirementMutants.OrdersAtAMajority::new, Run.REQUIREMENTS),
    NEEDS_NO_PROOF_OF_ELEMENTS(Invariant.SESSIONS_SEE_WHAT_THEY_SAW, RequirementMutants.NeedsNoProofOfElements::new,
        Run.REQUIREMENTS),
    REVIVES_DELETED_KEYS(Invariant.SWAPS_MATCH_THEIR_CONTEXT, RequirementMutants.RevivesDeletedKeys::new,
        Run.REQUIREMENTS),
    SCANS_AT_ONE_N(Invariant.SCANS_FIND_ALL, RequirementMutants.ScansAtOneN::new, Run.REQUIREMENTS),
    REPEATS_UNDER_ANOTHER_ID(Invariant.APPLIED_ONCE, BatchMutants.RepeatsUnderAnotherId::new, Run.REPETITIONS),
    REPEATS_AS_A_FIRST_ATTEMPT(Invariant.ANSWERS_BELONG, BatchMutants.RepeatsAsAFirstAttempt::new, Run.REPETITIONS);

    final Invariant broken;
    final Supplier<Mutant> mutant;
    final Trial trial;
    final List<Need> needs;

    KnownBad(Invariant broken, Supplier<Mutant> mutant, Need... needs) {
      this(broken, mutant, Run.STRINGS, needs);
    }

    KnownBad(Invariant broken, Supplier<Mutant> mutant, Trial trial, Need... needs) {
      this.broken = broken;
      this.mutant = mutant;
      this.trial = trial;
      this.needs = List.of(needs);
    }

    boolean fits(long seed) {
      return trial.fits(seed) && needs.stream().allMatch(need -> need.isMetBy(seed));
    }

    boolean isKilledBy(long seed) {
      return mutant.get().breaks(broken, it -> trial.broken(it, seed));
    }
  }

  @ParameterizedTest
  @EnumSource
  void diesUnderASeedThatPassesWithoutIt(KnownBad bad) {
    long seed = Seeds.ofSearch(MAX_SEEDS, bad::fits).filter(bad::isKilledBy).findFirst()
        .orElseThrow(() -> new AssertionError(bad + " does not break " + bad.broken + " under " + MAX_SEEDS
            + " seeds. If that check works, name the needs of the mutant, or give it a named schedule"));
    if (CHECKED.add(List.of(bad.trial, seed))) {
      assertThat(bad.trial.broken(Mutant.NONE, seed)).as("%s under seed %d", bad.trial, seed).isEmpty();
    }
  }

  /** If no mutant breaks an invariant, its check may be broken. */
  @Test
  void everyInvariantIsBrokenBySomeMutant() {
    assertThat(Stream.of(KnownBad.values()).map(bad -> bad.broken)).contains(Invariant.values());
  }
}
