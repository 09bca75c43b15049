package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients that set one key at the same time. At ONE, the first write has the ids 0 and 1, and its step has 2. */
class CoalescedWriteTranscriptTest extends Transcript {
  private static final long LINE = 5;
  private static final StoredRecord FIRST_VALUE = record("a", 1, 1);
  private static final StoredRecord LAST_VALUE = then(FIRST_VALUE, "c", 1, 2);

  @Test
  void theLastOfTheWritesThatWaitReplacesTheOthers() {
    says(ask(1, plain("a", LINE)), store(2, putAfter("a", 0)));
    says(ask(2, plain("b", LINE)));
    says(ask(3, plain("c", LINE + 1)));
    assertThat(coordinator.open()).isEqualTo(3);

    assertThat(stores(2, stored(FIRST_VALUE))).endsWith(reply(1, written(FIRST_VALUE, 1)), store(7, putAfter("c", 1)));
    assertThat(stores(7, stored(LAST_VALUE))).endsWith(reply(2, written(LAST_VALUE, 1)),
        reply(3, written(LAST_VALUE, 1)));
    List.of(3, 4, 8, 9).forEach(id -> answers(id, merged()));
    nothingIsOpen();
  }

  /** A write that joined a running one could rank below a write that was acknowledged before it began. */
  @Test
  void theWritesThatWaitAskAnewAndOnce() {
    ask(1, plain("a", Level.QUORUM, LINE));
    says(ask(2, plain("b", Level.QUORUM, LINE + 1)));
    says(ask(3, plain("c", Level.QUORUM, LINE + 2)));
    stores(2, lent(FIRST_VALUE));
    answers(3, lent(FIRST_VALUE));
    stores(5, merged());

    says(answers(6, merged()), reply(1, written(FIRST_VALUE)), store(10, new LendStep(KEY, 1)),
        send(others(0), 11, 1, new LendStep(KEY, 1)));
  }

  @Test
  void aWriteWhoseClientLearnsItsVersionIsNotReplaced() {
    ask(1, plain("a", LINE));

    says(ask(2, overwrite("b", Level.ONE)), store(4, putAfter("b", 0)));
  }

  @Test
  void aWriteOfOtherTermsWaitsOnlyForItsOwnLine() {
    ask(1, plain("a", LINE));

    assertThat(ask(2, plain("b", Level.QUORUM, LINE + 1))).isNotEmpty();
    says(ask(3, plain("c", Level.ALL, LINE)));
  }

  @Test
  void aWriteDoesNotPassOneOfItsLineThatWaits() {
    ask(1, plain("a", LINE));
    ask(2, plain("b", LINE + 1));

    says(ask(3, plain("c", Level.QUORUM, LINE + 1)));
  }

  @Test
  void aRefusalIsThatOfAllWhichTheWriteReplaces() {
    var busy = new Outcome.Refused(Reason.BUSY, "busy");
    ask(1, plain("a", LINE));
    ask(2, plain("b", LINE));
    ask(3, plain("c", LINE));
    stores(2, stored(FIRST_VALUE));

    says(stores(7, failed(StoreAnswer.Cause.BUSY, "busy")), reply(2, busy), reply(3, busy));
  }

  @Test
  void onlyTheWritesOfItsLineWaitForALateOne() {
    ask(1, plain("a", LINE));
    ask(2, plain("b", LINE + 1));
    ask(3, plain("c", LINE));

    assertThat(afterMillis(LATE + 8)).filteredOn(it -> it instanceof Effect.Store || it instanceof Effect.Send)
        .singleElement().asString().doesNotContain("payload=c");
    assertThat(coordinator.open()).isEqualTo(3);
  }

  private static Request.Write plain(String value, long line) {
    return plain(value, Level.ONE, line);
  }

  private static Request.Write plain(String value, Level level, long line) {
    return new Request.Write(KEY, Content.of(Bytes.of(value)), false, Causality.BLIND, Asked.terms(level), line,
        List.of(), true);
  }

  /** After the coordinator has seen a write of this time. */
  private static StoreStep putAfter(String value, long hlc) {
    return new StoreStep.Put(KEY, Content.of(Bytes.of(value)), Causality.BLIND, hlc);
  }

  private List<Effect> ask(long request, Request asked) {
    return coordinator.onRequest(request, asked, now);
  }

  private static Effect reply(long request, Outcome outcome) {
    return new Effect.Reply(request, outcome);
  }
}
