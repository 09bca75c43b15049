package dev.torc.verticles.client.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.ValueSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplyHoldTest {
  private static final int LIMIT = 1 << 20;
  private static final int QUARTER = LIMIT / 4;
  private static final long HOUR_MILLIS = 3_600_000;

  private final ByteBudget budget = new ByteBudget(LIMIT);
  private final ByteBudget.Share others = budget.share(() -> {});
  private final ReplyHold hold = new ReplyHold(budget, new ValueSizes(0), () -> {});
  private final List<String> events = new ArrayList<>();

  private void read(String name) {
    hold.start(QUARTER, () -> events.add(name + " runs"), () -> events.add(name + " is refused"));
  }

  @Test
  void aShortCommandReservesTheValueThatItMakes() {
    var parser = new CommandParser();
    var roomy = new ReplyHold(new ByteBudget(1 << 30), new ValueSizes(0), () -> {});
    assertThat(Stream.of("SETRANGE k 1000000 x", "SETBIT k 8000000 1", "SETRANGE k 10 x", "SET k v")
        .map(line -> roomy.expected(parser.parse(Stream.of(line.split(" ")).map(Bytes::of).toList()))))
        .containsExactly(2_000_000L, 2_000_000L, 0L, 0L);
  }

  @Test
  void theValuesOfEveryKindOfReplyCount() {
    var two = List.of(RespValue.bulk("123"), RespValue.bulk("4567"));
    assertThat(List.of(RespValue.array(two), new RespValue.SetReply(two), new RespValue.Pairs(two),
        new RespValue.MapReply(two))).allMatch(reply -> ReplyHold.bytesOf(reply) == 7);
  }

  @Test
  void aReadThatFindsNoRoomInTimeIsRefusedAndWaitsForNothing() {
    others.become(LIMIT);
    read("first");
    hold.refuseAfter(HOUR_MILLIS);
    assertThat(events).isEmpty();
    hold.refuseAfter(0);
    assertThat(events).containsExactly("first is refused");
    assertThat(budget.waiting()).isZero();
    assertThat(hold.sharedBytes()).isZero();
  }

  @Test
  void aClientWithUnreadRepliesTakesNoRoomThatAnotherOneWaitsFor() {
    others.become(LIMIT - 2 * QUARTER);
    hold.onUnsent(QUARTER, true);
    var waiting = budget.share(() -> {});
    assertThat(waiting.raise(2 * QUARTER, false)).isFalse();
    read("second");
    assertThat(events).isEmpty();
    waiting.close();
    hold.startWaiting();
    assertThat(events).containsExactly("second runs");
  }
}
