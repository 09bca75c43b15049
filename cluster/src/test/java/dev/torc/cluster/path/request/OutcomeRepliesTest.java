package dev.torc.cluster.path.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class OutcomeRepliesTest {

  @ParameterizedTest
  @CsvSource({"READ_LEVEL, CLUSTERDOWN why", "WRITE_LEVEL, NOREPLICAS why", "BUSY, BUSY why", "LOADING, LOADING why",
      "DISK, ERR disk: why", "BAD_CONTEXT, BADCONTEXT why", "CONTENTION, TRYAGAIN why"})
  void eachReasonHasItsFirstWord(Outcome.Reason reason, String text) {
    assertThat(OutcomeReplies.error(new Outcome.Refused(reason, "why"))).isEqualTo(RespValue.error(text));
  }

  @ParameterizedTest
  @EnumSource(Outcome.Reason.class)
  void whatWasRefusedIsAnError(Outcome.Reason reason) {
    assertThat(OutcomeReplies.isError(new Outcome.Refused(reason, "why"))).isTrue();
  }

  @Test
  void theErrorOfAWriteThatMayBeAppliedBeginsWithAWordThatClientsDoNotRetry() {
    var uncertain = new Outcome.Uncertain("1 of 2 acknowledged in 500 ms, the write may be applied");
    assertThat(OutcomeReplies.isError(uncertain)).isTrue();
    assertThat(OutcomeReplies.error(uncertain))
        .isEqualTo(RespValue.error("UNCERTAIN 1 of 2 acknowledged in 500 ms, the write may be applied"));
    assertThat(ErrorCode.UNCERTAIN.retried()).isFalse();
  }

  @Test
  void aCommandOfSeveralKeysIsRetriedOnlyIfNoKeyWasChanged() {
    var refused = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "why");
    var full = new Outcome.Refused(Outcome.Reason.DISK, "full");
    var uncertain = new Outcome.Uncertain("perhaps");
    var written = new Outcome.Written(new Dot(1, 1), false, Context.NOTHING, 2);
    assertThat(error(written, written)).isEmpty();
    assertThat(error(refused, full)).contains(RespValue.error("NOREPLICAS why"));
    assertThat(error(written, refused, full))
        .contains(RespValue.error("UNCERTAIN 1 of 3 keys were written; the first error: why"));
    assertThat(error(full, written))
        .contains(RespValue.error("UNCERTAIN 1 of 2 keys were written; the first error: disk: full"));
    assertThat(error(refused, uncertain))
        .contains(RespValue.error("UNCERTAIN 0 of 2 keys were written; the first error: why"));
    assertThat(error(refused)).contains(RespValue.error("NOREPLICAS why"));
  }

  @Test
  void aReadOfSeveralKeysCanAlwaysBeRetried() {
    var found = new Outcome.Found(StoredRecord.EMPTY, 2, 0);
    var refused = new Outcome.Refused(Outcome.Reason.READ_LEVEL, "why");
    assertThat(OutcomeReplies.error(new Outcome[] {found, refused}, false))
        .contains(RespValue.error("CLUSTERDOWN why"));
  }

  private static Optional<RespValue> error(Outcome... ofWrites) {
    return OutcomeReplies.error(ofWrites, true);
  }

  @Test
  void anOutcomeThatWasHopedForIsNoError() {
    assertThat(OutcomeReplies.isError(new Outcome.Flushed())).isFalse();
    assertThatThrownBy(() -> OutcomeReplies.error(new Outcome.Counted(3))).isInstanceOf(IllegalStateException.class);
  }
}
