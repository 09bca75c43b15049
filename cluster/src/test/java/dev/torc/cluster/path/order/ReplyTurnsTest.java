package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplyTurnsTest {
  private static final int MANY = 100_000;

  private final ReplyPipeline pipeline = new ReplyPipeline(MANY);
  private final ReplyTurns turns = new ReplyTurns(pipeline);
  private final List<Long> started = new ArrayList<>();

  @Test
  void aCommandGoesOnWhenAllEarlierOnesAreAnswered() {
    open(4);
    await(3);
    await(1);
    answer(2);
    assertThat(started).isEmpty();
    answer(0);
    assertThat(started).containsExactly(1L);
    answer(1);
    assertThat(started).containsExactly(1L, 3L);
  }

  @Test
  void theFirstCommandDoesNotWait() {
    open(2);
    await(0);
    assertThat(started).containsExactly(0L);
  }

  @Test
  void aClosedConnectionEndsAllWaitsWithoutNestingThem() {
    open(MANY);
    LongStream.range(1, MANY).forEach(ticket -> turns.await(ticket, () -> {
      started.add(ticket);
      turns.onReply();
    }));
    turns.close();
    assertThat(started).hasSize(MANY - 1).isSorted();
  }

  private void open(int count) {
    for (int i = 0; i < count; i++) {
      pipeline.open(RespVersion.RESP2);
    }
  }

  private void await(long ticket) {
    turns.await(ticket, () -> started.add(ticket));
  }

  private void answer(long ticket) {
    pipeline.complete(ticket, RespValue.OK);
    turns.onReply();
  }
}
