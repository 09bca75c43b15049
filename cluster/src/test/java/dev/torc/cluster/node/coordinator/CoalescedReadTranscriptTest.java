package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients that read one key at the same time. */
class CoalescedReadTranscriptTest extends Transcript {
  private static final StoredRecord OLD = record("old", 9, 1);
  private static final StoredRecord NEW = then(OLD, "new", 9, 2);

  @Test
  void requestsThatComeDuringAReadShareTheNextOne() {
    says(ask(1, read(Level.QUORUM)), store(1, fetch()), send(others(0), 2, fetchIfSmall()));
    says(ask(2, read(Level.QUORUM)));
    says(ask(3, read(Level.QUORUM)));
    stores(1, held(OLD));
    says(answers(2, held(OLD)), reply(1, found(OLD)), store(5, fetch()), send(others(0), 6, fetchIfSmall()));
    stores(5, held(NEW));
    says(answers(6, held(NEW)), reply(2, found(NEW)), reply(3, found(NEW)));
    nothingIsOpen();
  }

  @Test
  void aRequestDoesNotJoinASharedReadThatHasStarted() {
    ask(1, read(Level.QUORUM));
    ask(2, read(Level.QUORUM));
    stores(1, held(OLD));
    answers(2, held(OLD));
    says(ask(3, read(Level.QUORUM)));
    stores(5, held(OLD));
    says(answers(6, held(OLD)), store(9, fetch()), send(others(0), 10, fetchIfSmall()), reply(2, found(OLD)));
    stores(9, held(NEW));
    says(answers(10, held(NEW)), reply(3, found(NEW)));
    nothingIsOpen();
  }

  @Test
  void onlyEqualRequestsShareARead() {
    ask(1, read(Level.QUORUM));
    assertThat(ask(2, read(Level.ONE))).isNotEmpty();
    assertThat(ask(3, new Request.Read(KEY, new Terms(Level.QUORUM, 1, 0), Asked.ANY_ANSWER))).isNotEmpty();
    assertThat(ask(4, new Request.Read(KEY, new Terms(Level.QUORUM, 0, TIMEOUT), Asked.ANY_ANSWER))).isNotEmpty();
    assertThat(ask(5, readLatest())).isNotEmpty();
    assertThat(ask(6, new Request.Read(KEY, Asked.terms(Level.QUORUM), new ReadBound(Context.NOTHING, 5, false))))
        .isNotEmpty();
    assertThat(ask(7, element("a"))).isNotEmpty();
    assertThat(ask(8, element("b"))).isNotEmpty();
    assertThat(ask(9, Asked.read(Key.of(1, KEY.bytes()), Level.QUORUM))).isNotEmpty();
    assertThat(ask(10, element("b"))).isEmpty();
  }

  @Test
  void aClientWhoseContextTheSharedAnswerLacksHasItsOwnRead() {
    ask(1, read(Level.QUORUM));
    ask(2, read(Level.QUORUM));
    ask(3, after(Context.of(OLD.version())));
    ask(4, after(Context.of(NEW.version())));
    stores(1, held(OLD));
    answers(2, held(OLD));
    stores(5, held(OLD));
    says(answers(6, held(OLD)), reply(2, found(OLD)), reply(3, found(OLD)), store(8, fetch()),
        send(others(0), 9, fetchIfSmall()));
    stores(8, held(NEW));
    says(answers(9, held(NEW)), reply(4, found(NEW)));
    nothingIsOpen();
  }

  @Test
  void requestsDoNotWaitForALateRead() {
    ask(1, read(Level.QUORUM));
    ask(2, read(Level.QUORUM));
    ask(3, read(Level.QUORUM));
    stores(1, held(OLD));
    assertThat(afterMillis(LATE + 8)).contains(store(6, fetch()));
    stores(6, held(OLD));
    says(answers(7, held(OLD)), reply(2, found(OLD)), reply(3, found(OLD)));
  }

  @Test
  void aSharedReadThatFailsFailsForAll() {
    ask(1, read(Level.QUORUM));
    ask(2, read(Level.QUORUM));
    ask(3, read(Level.QUORUM));
    coordinator.onPeerDown(others(0), now);
    var refused = new Outcome.Refused(Reason.READ_LEVEL,
        "read level quorum needs 2 of the key's 3 replicas, 1 can be reached");
    assertThat(coordinator.onPeerDown(others(1), now)).filteredOn(Effect.Reply.class::isInstance).hasSize(3)
        .contains(reply(2, refused), reply(3, refused));
    nothingIsOpen();
  }

  @Test
  void waitingRequestsCountTowardsTheLimit() {
    coordinator = coordinator(THREE, 4, B, C);
    for (int i = 0; i < 3; i++) {
      ask(i, read(Level.QUORUM));
    }
    says(ask(3, read(Level.QUORUM)),
        reply(3, new Outcome.Refused(Reason.BUSY, "more than 4 requests are waiting (twice request.max-in-flight)")));
  }

  private static Request.Read element(String id) {
    return new Request.Read(KEY, Asked.terms(Level.QUORUM), Asked.ANY_ANSWER, new Selected.Ids(List.of(Bytes.of(id))));
  }

  private static Request.Read after(Context context) {
    return new Request.Read(KEY, Asked.terms(Level.QUORUM), new ReadBound(context, ReadBound.ANY_AGE, false));
  }

  private List<Effect> ask(long request, Request asked) {
    return coordinator.onRequest(request, asked, now);
  }

  private static Effect reply(long request, Outcome outcome) {
    return new Effect.Reply(request, outcome);
  }
}
