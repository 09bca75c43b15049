package dev.torc.cluster.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionRulesTest {
  private static final Key KEY = Key.of(Bytes.of("k"));
  private static final Key OTHER = Key.of(Bytes.of("other"));
  private static final Dot DOT = new Dot(1, 7);
  private static final Context SEEN = Context.of(VersionVector.of(DOT));
  private static final Request.Write SLOPPY = new Request.Write(KEY, Content.of(Bytes.of("v")), false, Causality.BLIND,
      Asked.terms(Level.SLOPPY));

  private final Session session = new Session();
  private final SessionRules rules = new SessionRules(session, 5, 3, 100);

  @Test
  void aReadOfAReapedWriteIsAnswered() {
    rules.learn(Asked.read(KEY, Level.QUORUM), found(StoredRecord.EMPTY.update(VersionVector.EMPTY, DOT,
        Content.of(Bytes.of("v"))), 2));
    var read = rules.read(Asked.read(KEY, Level.ONE));
    assertThat(read.bound()).isEqualTo(new ReadBound(SEEN, ReadBound.ANY_AGE, false, 2,
        Outlines.WHOLE, Optional.empty(), false));
    assertThat(read.level()).isEqualTo(Level.ONE);
    rules.learn(read, found(StoredRecord.EMPTY, 2));
    assertThat(rules.read(Asked.read(KEY, Level.ONE)).bound()).isEqualTo(Asked.ANY_ANSWER);
  }

  @Test
  void aStrongWriteReplacesAReapedContext() {
    rules.learn(SLOPPY, new Outcome.Written(DOT, false, SEEN, 2));
    var dot = new Dot(2, 200);
    var after = Context.of(VersionVector.of(dot));
    rules.learn(new Request.Write(KEY, SLOPPY.content(), false, Causality.BLIND, Asked.terms(Level.STRONG)),
        new Outcome.Written(dot, false, after, 2));
    assertThat(session.seen(KEY)).isEqualTo(after);
  }

  @Test
  void aContextFromTheClientIsNeverTakenForReaped() {
    rules.learn(SLOPPY, new Outcome.Written(DOT, false, SEEN, 2));
    var after = new ReadBound(SEEN, ReadBound.ANY_AGE, false);
    assertThat(rules.read(new Request.Read(KEY, Asked.terms(Level.ONE), after)).bound().provesReaped()).isZero();
  }

  @Test
  void aSloppyWriteIsOneOfAQuorumIfTheReplicasThemselvesAreOne() {
    rules.learn(SLOPPY, new Outcome.Written(DOT, false, SEEN, 2));
    assertThat(rules.before(Asked.read(KEY, Level.QUORUM).withoutValues())).isEmpty();
  }

  @Test
  void aWriteAtFallbacksIsReadAtAQuorumBeforeAStrongOperation() {
    rules.learn(SLOPPY, new Outcome.Written(DOT, false, SEEN, 1));
    var before = rules.before(Asked.read(KEY, Level.QUORUM).withoutValues()).orElseThrow();
    assertThat(before.level()).isEqualTo(Level.QUORUM);
    assertThat(before.bound()).isEqualTo(new ReadBound(SEEN, ReadBound.ANY_AGE, false, 3,
        Outlines.WHOLE, Optional.empty(), false).withoutValues(1));
    rules.learn(before, found(StoredRecord.EMPTY.update(VersionVector.EMPTY, DOT, Content.of(Bytes.of("v"))), 2));
    assertThat(rules.before(Asked.read(KEY, Level.QUORUM).withoutValues())).isEmpty();
  }

  /** The outcome does not contain the versions of all keys, so a later read asks a quorum. */
  @Test
  void keysThatATransactionHasWrittenAreReadAtAQuorum() {
    rules.learn(Asked.read(KEY, Level.QUORUM), found(StoredRecord.EMPTY, 2));
    rules.learn(new Request.Ordered(List.of(KEY), Bytes.EMPTY, ChosenLevels.MAJORITY, 0, false, true),
        new Outcome.Executed(Bytes.EMPTY, List.of(), false, 2));
    for (var key : List.of(KEY, OTHER)) {
      assertThat(rules.read(Asked.read(key, Level.ONE)).level()).isEqualTo(Level.QUORUM);
    }
  }

  @Test
  void anOrderedWriteReplacesAContextThatWasReaped() {
    rules.learn(SLOPPY, new Outcome.Written(DOT, false, SEEN, 2));
    var again = VersionVector.of(new Dot(2, 900));
    rules.learn(new Request.Ordered(List.of(KEY), Bytes.EMPTY, ChosenLevels.MAJORITY, 0, false, true),
        new Outcome.Executed(Bytes.EMPTY, List.of(new Outcome.Executed.Version(KEY, again, true)), true, 2));
    assertThat(session.seen(KEY)).isEqualTo(Context.of(again));
  }

  @Test
  void aJoinKeepsTheLaterContextOfAKeyThatItEvicts() {
    var small = new Session(1);
    var later = VersionVector.of(new Dot(1, 9));
    small.onRead(KEY, later, Level.QUORUM, 3);
    session.onRead(OTHER, SEEN.version(), Level.QUORUM, 3);
    session.onRead(KEY, SEEN.version(), Level.QUORUM, 3);
    small.join(session);
    assertThat(small.seen(KEY)).isEqualTo(Context.of(later));
  }

  private static Outcome found(StoredRecord record, int replicas) {
    return new Outcome.Found(record, replicas, Outcome.Found.UNKNOWN_AGE);
  }
}
