package dev.torc.verticles.client.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.ValueSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplyHoldTest {
  private static final int LIMIT = 1 << 20;
  private static final int QUARTER = LIMIT / 4;
  private static final long HOUR_MILLIS = 3_600_000;

  private final ByteBudget budget = new ByteBudget(LIMIT);
  private final ByteBudget.Share others = budget.share(() -> {});
  private long nanos;
  private final ValueSizes seen = new ValueSizes(0);
  private final ReplyHold hold = new ReplyHold(budget.share(() -> {}), seen, () -> nanos);
  private final List<String> events = new ArrayList<>();

  private void read(String name) {
    seen.saw(Bytes.of(name), QUARTER);
    read(name, QUARTER);
  }

  private void read(String name, long bytes) {
    hold.start(new CommandParser().parse(List.of(Bytes.of("GET"), Bytes.of(name))), bytes,
        () -> events.add(name + " runs"), () -> events.add(name + " is refused"));
  }

  @Test
  void aReadOfAnAssumedSizeOutlastsTheUsualWait() {
    others.become(LIMIT);
    read("unknown", QUARTER);
    nanos = 10 * HOUR_MILLIS * 1_000_000;
    hold.refuseAfter(HOUR_MILLIS);
    others.become(0);
    hold.startWaiting();
    assertThat(events).containsExactly("unknown runs");
  }

  @Test
  void readsThatHaveFoundLargeValuesGoOnInTurnAndOutlastTheUsualWait() {
    long bytes = hold.toRead(QUARTER);
    for (var name : List.of("first", "second", "third")) {
      hold.resume(bytes, () -> events.add(name + " runs"), () -> events.add(name + " is refused"));
    }
    nanos = 10 * HOUR_MILLIS * 1_000_000;
    hold.refuseAfter(HOUR_MILLIS);
    assertThat(events).containsExactly("first runs", "second runs");
    hold.onRead(bytes);
    hold.onUnsent(0, false);
    assertThat(events).containsExactly("first runs", "second runs", "third runs");
  }

  @Test
  void aShortCommandReservesTheValueThatItMakes() {
    var parser = new CommandParser();
    var roomy = new ReplyHold(new ByteBudget(1 << 30).share(() -> {}), new ValueSizes(0), () -> 0);
    assertThat(Stream.of("SETRANGE k 1000000 x", "SETBIT k 8000000 1", "SETRANGE k 10 x", "SET k v")
        .map(line -> roomy.expected(parser.parse(Stream.of(line.split(" ")).map(Bytes::of).toList()))))
        .containsExactly(2_000_000L, 2_000_000L, 0L, 0L);
  }

  @Test
  void anOrderedCommandOnAPartOfAStringReservesOnlyItsGrowth() {
    var parser = new CommandParser();
    Function<String, Command> parsed = line -> parser.parse(Stream.of(line.split(" ")).map(Bytes::of).toList());
    var sizes = new ValueSizes(0);
    var roomy = new ReplyHold(new ByteBudget(1 << 30).share(() -> {}), sizes, () -> 0);
    sizes.saw(Bytes.of("k"), 3_000_000);
    roomy.onReply(parsed.apply("SETRANGE k 1000000 x"), RespValue.integer(1_000_001));
    assertThat(Stream.of("SETBIT k 7000000 1", "GETBIT k 9", "GETRANGE k 5 9", "SETRANGE k 1500000 x",
        "SETRANGE other 1000000 x", "GETRANGE k 0 -1").map(parsed).map(roomy::expectedOfOrdered))
        .containsExactly(0L, 0L, 0L, 1_000_000L, 2_000_000L, 6_000_000L);
  }

  @Test
  void afterARestartOnlyAnOrderedReadOfAStringExpectsALargeValue() {
    var parser = new CommandParser();
    var restarted = new ReplyHold(new ByteBudget(1 << 30).share(() -> {}), new ValueSizes(1_000_000), () -> 0);
    assertThat(Stream.of("HGET k f", "ZRANGE k 0 9", "TYPE k", "DUMP k")
        .map(line -> restarted.expectedOfOrdered(parser.parse(Stream.of(line.split(" ")).map(Bytes::of).toList()))))
        .containsExactly(0L, 0L, 0L, 2_000_000L);
  }

  @Test
  void theValuesOfEveryKindOfReplyCount() {
    var two = List.of(RespValue.bulk("123"), RespValue.bulk("4567"));
    assertThat(List.of(RespValue.array(two), new RespValue.SetReply(two), new RespValue.Pairs(two),
        new RespValue.MapReply(two))).allMatch(reply -> ReplyHold.bytesOf(reply) == 7);
  }

  @Test
  void aReadIsNotRefusedWhileThoseBeforeItGetTheirTurns() {
    others.become(LIMIT);
    var before = Stream.generate(() -> budget.share(() -> {})).limit(5).toList();
    before.forEach(share -> share.raise(LIMIT, false));
    read("last");
    var holder = others;
    for (var next : before) {
      holder.become(0);
      holder = next;
      nanos += HOUR_MILLIS * 1_000_000;
      hold.refuseAfter(HOUR_MILLIS);
    }
    assertThat(events).isEmpty();

    nanos += HOUR_MILLIS * 1_000_000;
    hold.refuseAfter(HOUR_MILLIS);
    assertThat(events).containsExactly("last is refused");
  }

  @Test
  void aReadThatFindsNoRoomInTimeIsRefusedAndWaitsForNothing() {
    others.become(LIMIT);
    read("first");
    nanos = HOUR_MILLIS * 1_000_000 - 1;
    hold.refuseAfter(HOUR_MILLIS);
    assertThat(events).isEmpty();
    nanos++;
    hold.refuseAfter(HOUR_MILLIS);
    assertThat(events).containsExactly("first is refused");
    assertThat(budget.waiting()).isZero();
    assertThat(hold.sharedBytes()).isZero();
  }

  @Test
  void onlyTheFirstMediumReadOfAPipelinePassesAFullBudget() {
    others.become(LIMIT);
    for (var name : List.of("first", "second")) {
      read(name, ByteBudget.LARGE_BYTES);
    }
    hold.close();
    assertThat(events).containsExactly("first runs", "second is refused");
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
