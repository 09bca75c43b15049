package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

/** An increment of a counter that merges. */
class CountTranscriptTest extends Transcript {
  private static final long HLC = 5 << 16;
  private static final Content PLUS_2 = Content.adding(2);

  @Test
  void itAnswersTheNumberOfTheQuorum() {
    var mine = stamp();
    var theirs = plus(NOTHING, 40, 8, HLC - 9);

    assertThat(answers(6, new StoreAnswer.Merged(Before.NOTHING, mine.merge(theirs))))
        .contains(reply(number(42, mine)));
    answers(7, merged());
    nothingIsOpen();
  }

  @Test
  void aTextOfAnyReplicaOfTheQuorumRefusesItBeforeItIsStored() {
    ask(add(Level.QUORUM));
    stores(2, new StoreAnswer.LentActor(9, NOTHING));

    assertThat(answers(3, held(record("text", 8, 7))))
        .contains(reply(new Outcome.NotIncremented(Errors.NOT_AN_INTEGER)))
        .noneMatch(it -> it.toString().contains("Merge"));
    nothingIsOpen();
  }

  /** The read of the own store ends after the batches that lock the key. */
  @Test
  void atOneAValueThatIsNoNumberIsConfirmedByAQuorumBeforeItIsRefused() {
    var text = record("text", 8, 7);
    says(ask(add(Level.ONE)), store(1, new StoreStep.Fetch(KEY, 0)));
    says(stores(1, held(NOTHING)), store(2, new StoreStep.Put(KEY, PLUS_2, Causality.BLIND, 0)));
    says(stores(2, failed(StoreAnswer.Cause.WRONG_TYPE, Errors.NOT_AN_INTEGER)), store(5, fetch()),
        send(others(0), 6, fetchIfSmall()));
    stores(5, held(text));
    answers(6, held(text));

    assertThat(stores(8, new StoreAnswer.LentActor(9, text)))
        .contains(reply(new Outcome.NotIncremented(Errors.NOT_AN_INTEGER)));
    nothingIsOpen();
  }

  @Test
  void ifABatchHasTakenItOverTheAnswerIsTheNumberOfTheBatch() {
    var mine = stamp();
    var batch = mine.replacedBy(Content.of(Bytes.of("42")), VersionVector.EMPTY,
        new Dot(Dot.BATCHES, mine.version().greatestHlc() + 1));

    assertThat(answers(6, new StoreAnswer.Merged(Before.NOTHING, batch))).contains(reply(number(42, mine)));
  }

  /** The own store has acknowledged the record, and the calls 6 and 7 are open. */
  private StoredRecord stamp() {
    var mine = plus(NOTHING, 2, 9, Hlc.atMillis(now.wallMillis()));
    ask(add(Level.QUORUM));
    stores(2, new StoreAnswer.LentActor(9, NOTHING));
    assertThat(answers(3, held(NOTHING))).contains(store(5, merge(mine)));
    stores(5, merged());
    return mine;
  }

  private static Request.Write add(Level level) {
    return Asked.write(KEY, PLUS_2, level);
  }

  private static StoredRecord plus(StoredRecord record, long by, long actor, long hlc) {
    var dot = new Dot(actor, hlc);
    return record.replacedBy(record.counting(by, dot, 0), VersionVector.EMPTY, dot);
  }

  private static Outcome number(long number, StoredRecord mine) {
    return new Outcome.Incremented(number, mine.version(), 2);
  }
}
