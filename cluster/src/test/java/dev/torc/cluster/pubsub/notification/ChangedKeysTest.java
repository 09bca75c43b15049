package dev.torc.cluster.pubsub.notification;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangedKeysTest {
  private static final Key A = Key.of(Bytes.of("a"));
  private static final Key B = Key.of(3, Bytes.of("b"));
  private static final Request SET = Asked.write(A, Content.of(Bytes.of("1")), Level.ONE);
  private static final Outcome UNCERTAIN = new Outcome.Uncertain("timeout");

  private static ChangedKeys of(Request request, Outcome outcome, boolean usesAnyKey) {
    return ChangedKeys.of(request, outcome, usesAnyKey, terms -> 3);
  }

  private static Request ordered(boolean onlyReads) {
    return new Request.Ordered(List.of(A), Bytes.EMPTY, ChosenLevels.MAJORITY, 0, onlyReads, false);
  }

  private static ChangedKeys only(Key key, boolean isSettled) {
    return new ChangedKeys(List.of(key.bytes()), false, isSettled);
  }

  @Test
  void aPlainWriteIsSettledOnlyOnAMajority() {
    assertThat(of(SET, new Outcome.Written(new Dot(1, 1), false, Context.NOTHING, 2), false)).isEqualTo(only(A, true));
    assertThat(of(SET, new Outcome.Written(new Dot(1, 1), false, Context.NOTHING, 1), false)).isEqualTo(only(A, false));
    assertThat(of(SET, UNCERTAIN, false)).isEqualTo(only(A, false));
    assertThat(of(SET, new Outcome.Refused(Outcome.Reason.BUSY, ""), false).isEmpty()).isTrue();
  }

  @Test
  void aRefusedIncrementMayHaveLeftItsCountOnAReplica() {
    var increment = Asked.write(A, Content.adding(1), Level.QUORUM);
    assertThat(of(increment, new Outcome.NotIncremented(Errors.NOT_AN_INTEGER), false)).isEqualTo(only(A, false));
  }

  @Test
  void anOrderedRequestChangesWhatItHasWrittenAndNotWhatItNames() {
    var version = VersionVector.of(new Dot(1, 1));
    var versions = List.of(new Outcome.Executed.Version(A, version, false),
        new Outcome.Executed.Version(B, version, true));
    assertThat(of(ordered(false), new Outcome.Executed(Bytes.EMPTY, versions, true, 3), true)).isEqualTo(only(B, true));
  }

  @Test
  void aScriptWhoseWritesAreNotKnownChangesEverything() {
    var partial = new Outcome.Executed(Bytes.EMPTY, List.of(), false, 3);
    assertThat(of(ordered(false), partial, true)).isEqualTo(ChangedKeys.EVERYTHING);
    assertThat(of(ordered(false), partial, false)).isEqualTo(only(A, true));
    assertThat(of(ordered(false), UNCERTAIN, true)).isEqualTo(new ChangedKeys(List.of(), true, false));
    assertThat(of(ordered(true), UNCERTAIN, true).isEmpty()).isTrue();
  }
}
