package dev.torc.cluster.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.OperationId;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.effect.Effect.Event;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.storage.AcceptorStep;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Operations on one key that one round decides. They come while the node reads its own record. */
class StrongBatchTranscriptTest extends StrongTranscript {
  private static final ChangeResult NOT_DONE = new ChangeResult.Done(false, Optional.empty());
  private static final ChangeResult FOUND_W = new ChangeResult.Done(true, Optional.of(Bytes.of("w")));
  private static final Change PROGRAM = new Change.Run(Bytes.of("program"));

  private final StoredRecord before = firstOperation("v");
  private final StoredRecord w = chosen(before, "w", hlc(3));
  private final StoredRecord y = chosen(w, "y", hlc(5));

  /** The first one sets w, the second one changes nothing, and the third one sets y and finds w. */
  private List<Effect> threeOperations() {
    ask(set("w"));
    ask(strong(put("x", Condition.NX)));
    ask(strong(new Change.SetIf(Content.of(Bytes.of("y")), false, Condition.ALWAYS, true)));
    return stores(14, held(before));
  }

  @Test
  void oneRoundDecidesAllThatWaitAndStoresEachResult() {
    var results = firstResult().with(id(1), 1, DONE, hlc(3)).with(id(3), 1, FOUND_W, hlc(5));
    var accept = acceptCached(ballot(2), y, results, ballot(6));
    says(threeOperations(), announce(Event.STRONG), announce(Event.STRONG), asks(B, 19, hlc(4), accept),
        asks(C, 20, hlc(4), accept));
    answers(19, accepted());
    stores(21, accepted());
    stores(22, merged());
    says(answers(23, merged()), announce(Event.STRONG_JOINED), reply(new Outcome.Changed(NOT_DONE, w.version(), 2)),
        announce(Event.STRONG_JOINED), reply(new Outcome.Changed(FOUND_W, y.version(), 2)), reply(changed(w)));
    answers(24, merged());
    nothingIsOpen();
  }

  @Test
  void theNextRoundAppliesAgainWhatAFailedOneDidNotDecide() {
    threeOperations();
    answers(19, stale());
    assertThat(answers(20, stale())).contains(announce(Event.STRONG_AGAIN), store(21, fetchMine()));
    stores(21, held(before));
    stores(22, promised(ballot(0), before, firstResult(), before));
    var accepted = acceptedOf(answers(23, promised(ballot(0), before, firstResult(), before)));
    assertThat(accepted.value().latest().orElseThrow().content().value()).isEqualTo(Bytes.of("y"));
    assertThat(accepted.results().find(id(1))).contains(DONE);
    assertThat(accepted.results().find(id(2))).isEmpty();
    assertThat(accepted.results().find(id(3))).contains(FOUND_W);
  }

  @Test
  void withoutAMajorityAllAreUncertainWhoseChangesMayBeApplied() {
    threeOperations();
    answers(19, accepted());
    var replies = afterMillis(PROPOSAL_TIMEOUT + 8).stream().filter(Effect.Reply.class::isInstance).toList();
    assertThat(replies).hasSize(3).containsOnlyOnce(reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "strong needs 2 of the key's 3 replicas, they did not answer in 900 ms; nothing was applied")));
    assertThat(replies).filteredOn(reply(uncertain())::equals).hasSize(2);
    nothingIsOpen();
  }

  @Test
  void anOperationThatTimesOutWhileProgramsRunIsNotApplied() {
    ask(strong(PROGRAM));
    ask(new Request.Strong(MINE, put("x", Condition.ALWAYS), new Terms(Level.STRONG, 0, 100)));
    ask(set("y"));
    var run = (Effect.Run) stores(14, held(before)).getLast();
    assertThat(run.changes().changes()).hasSize(3);
    assertThat(afterMillis(98)).contains(reply(new Outcome.Refused(Reason.CONTENTION,
        "no round succeeded in 90 ms because of other strong operations on the key; nothing was applied")));
    var done = run.changes().apply((program, current, place) -> Optional.of(
        new Change.Applied(Optional.of(Content.of(program)), DONE)));
    var accepted = acceptedOf(coordinator.onRun(run.operation(), run.attempt(), done, now));
    assertThat(accepted.value().latest().orElseThrow().content().value()).isEqualTo(Bytes.of("program"));
    assertThat(accepted.results().find(id(3))).isEmpty();
  }

  @Test
  void theShellLearnsWhichProgramsAnotherReplicaHasGotBefore() {
    var second = Bytes.of("second");
    forwarded(1, new Request.Propose(MINE, new Change.Run(second), new OperationId(PEERS_PROCESS, 1), 1, true,
        new Terms(Level.STRONG, 0, PROPOSAL_TIMEOUT)));
    ask(strong(PROGRAM));
    var run = (Effect.Run) stores(13, held(before)).getLast();
    assertThat(run.changes().changes()).hasSize(2);
    assertThat(run.repeated()).containsExactly(second);
  }

  @Test
  void aProgramThatIsLeftOutIsTheFirstOfTheNextRound() {
    ask(strong(PROGRAM));
    ask(strong(new Change.Run(Bytes.of("slow"))));
    ask(set("y"));
    var run = (Effect.Run) stores(14, held(before)).getLast();
    var done = run.changes().apply((program, current, place) -> place > 0
        ? Optional.empty()
        : Optional.of(Change.Applied.unchanged(DONE)));
    assertThat(done).containsExactly(new ChangeBatch.Applied(DONE, before));
    coordinator.onRun(run.operation(), run.attempt(), done, now);
    answers(19, accepted());
    stores(21, accepted());
    stores(22, merged());
    assertThat(answers(23, merged())).contains(reply(new Outcome.Changed(DONE, before.version(), 2)),
        store(25, fetchMine()));
    var next = (Effect.Run) stores(25, held(before)).getLast();
    assertThat(next.changes().changes()).containsExactly(new Change.Run(Bytes.of("slow")),
        put("y", Condition.ALWAYS));
  }

  private static AcceptorStep.Accept acceptedOf(List<Effect> effects) {
    return effects.stream().map(StrongTranscript::stepOf).filter(AcceptorStep.Accept.class::isInstance)
        .map(AcceptorStep.Accept.class::cast).findFirst().orElseThrow();
  }
}
