package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What the comparison with Redis cannot show of streams: clocks, limits and costs. */
class StreamsTest {
  private static final int MOST_ELEMENTS = 20;

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final Model model = new Model(keyspace, new CommandLimits(1 << 20, 1 << 20, MOST_ELEMENTS));

  @Test
  void idsRiseAlsoIfTheClockGoesBack() {
    assertThat(model.ask("XADD x * f v")).isEqualTo("1000000-0");
    model.nowMillis -= 500;
    assertThat(model.ask("XADD x * f v")).isEqualTo("1000000-1");
    model.execute("XTRIM x MAXLEN 0");
    assertThat(model.ask("XADD x * f v")).isEqualTo("1000000-2");
  }

  @Test
  void anApproximateTrimmingRemovesWholeSteps() {
    model.repeat(350, "XADD x 1-* f v");
    assertThat(model.ask("XTRIM x MAXLEN ~ 251")).isEqualTo("0");
    assertThat(model.ask("XTRIM x MINID ~ 1-99")).isEqualTo("0");
    assertThat(model.ask("XTRIM x MINID ~ 1-199")).isEqualTo("100");
    assertThat(model.ask("XTRIM x MAXLEN ~ 0 LIMIT 150")).isEqualTo("100");
    assertThat(model.ask("XTRIM x MAXLEN ~ 0")).isEqualTo("150");
  }

  @Test
  void anExactTrimmingDoesNotMoveTheSteps() {
    model.repeat(350, "XADD x 1-* f v");
    model.execute("XTRIM x MAXLEN 320");
    assertThat(model.ask("XTRIM x MAXLEN ~ 251")).isEqualTo("0");
    assertThat(model.ask("XTRIM x MINID ~ 1-100")).isEqualTo("70");
  }

  @Test
  void aPlusReadsTheLastEntryThatExists() {
    model.repeat(3, "XADD x 1-* f v#");
    model.execute("XDEL x 1-2");
    assertThat(model.ask("XREAD COUNT 5 STREAMS x absent + +")).isEqualTo("x 1-1 f v1");
  }

  @Test
  void aTrimmingOfAnySizeWritesTwoRecords() {
    model.repeat(500, "XADD x 1-* f v");
    keyspace.beginRequest();
    assertThat(model.ask("XTRIM x MINID 1-390")).isEqualTo("390");
    assertThat(keyspace.writtenRecords()).isEqualTo(2);
  }

  @Test
  void aGroupLeavesNoElementBehind() {
    model.repeat(30, "XADD x 1-* f v");
    model.execute("XGROUP CREATE x g 0");
    model.repeat(2, "XREADGROUP GROUP g c# STREAMS x >");
    assertThat(model.ask("XGROUP DESTROY x g")).isEqualTo("1");
    assertThat(keyspace.count(new KeyName(0, Bytes.of("x")))).isEqualTo(31);
  }

  @Test
  void aReplyThatIsTooLargeDeliversNothing() {
    model.execute("XADD small 1 f v");
    model.repeat(3, "XADD large 1-* f " + "v".repeat(400_000));
    List.of("small", "large").forEach(key -> model.execute("XGROUP CREATE " + key + " g 0"));
    assertThat(model.ask("XREADGROUP GROUP g c STREAMS small large > >")).contains("client.reply-limit");
    assertThat(model.ask("XPENDING small g")).startsWith("0 ");
  }

  @Test
  void onlyAnEntryThatHasBeenIdleIsClaimed() {
    model.repeat(2, "XADD x 1-* f v");
    model.execute("XGROUP CREATE x g 0");
    model.execute("XREADGROUP GROUP g c COUNT 1 STREAMS x >");
    model.nowMillis += 100;
    model.execute("XREADGROUP GROUP g c COUNT 1 STREAMS x >");
    assertThat(model.ask("XAUTOCLAIM x g d 100 0 JUSTID")).isEqualTo("0-0 1-0");
    assertThat(model.ask("XCLAIM x g e 1 1-0 1-1")).isEmpty();
    model.nowMillis -= 50;
    assertThat(model.ask("XPENDING x g - + 9")).isEqualTo("1-0 d 0 1 1-1 c 0 1");
  }

  @Test
  void aConsumerThatPollsIsInactiveButNotIdle() {
    model.execute("XGROUP CREATE x g 0 MKSTREAM");
    model.execute("XREADGROUP GROUP g c STREAMS x >");
    assertThat(model.ask("XINFO CONSUMERS x g")).isEqualTo("name c pending 0 idle 0 inactive -1");
    model.execute("XADD x * f v");
    model.execute("XREADGROUP GROUP g c STREAMS x >");
    model.nowMillis += 5_000;
    model.execute("XREADGROUP GROUP g c STREAMS x >");
    assertThat(model.ask("XINFO CONSUMERS x g")).isEqualTo("name c pending 1 idle 0 inactive 5000");
  }

  @Test
  void aGroupThatHasReadAllHasNoLagAfterATrimming() {
    model.repeat(10, "XADD x 1-* f v");
    model.execute("XGROUP CREATE x g 0");
    model.execute("XREADGROUP GROUP g c COUNT 2 STREAMS x >");
    model.execute("XTRIM x MAXLEN 3");
    assertThat(model.ask("XINFO GROUPS x")).endsWith("lag 3");
    model.execute("XREADGROUP GROUP g c STREAMS x >");
    assertThat(model.ask("XINFO GROUPS x")).endsWith("lag 0");
  }

  @Test
  void pendingEntriesAreFoundAfterANodeOfFormatThreeHasChangedThem() {
    var keys = new MemoryKeyspace();
    var mixed = new Model(keys);
    var key = new KeyName(0, Bytes.of("x"));
    mixed.repeat(4, "XADD x 1-# f v");
    mixed.execute("XGROUP CREATE x g 0");
    mixed.execute("XREADGROUP GROUP g a COUNT 2 STREAMS x >");
    mixed.execute("XCLAIM x g b 0 1-0");
    for (var element : keys.inOrder(key, SortPosition.FIRST, false, 0).toList()) {
      if (element.name().at(0) == 5) {
        keys.removeElement(key, element.name());
      } else if (element.name().at(0) == 2) {
        keys.putElement(key, KeyElement.item(element.name(), element.value().slice(0, 2 * Long.BYTES)));
      }
    }
    mixed.execute("XREADGROUP GROUP g a COUNT 1 STREAMS x >");
    assertThat(mixed.ask("XPENDING x g - + 9 a")).isEqualTo("1-1 a 0 1 1-2 a 0 1");
    mixed.execute("XACK x g 1-0");
    mixed.execute("XREADGROUP GROUP g b STREAMS x >");
    assertThat(mixed.ask("XPENDING x g - + 9 b")).isEqualTo("1-3 b 0 1");
    mixed.execute("XGROUP DESTROY x g");
    assertThat(keys.count(key)).as("the entries and the header").isEqualTo(5);
  }

  @Test
  void aStreamForgetsAMessageAfterItsDurationAndFreesItsElements() {
    var keyspace = new MemoryKeyspace();
    var own = new Model(keyspace);
    own.repeat(10, "XADD s IDMP producer# m * a b");
    own.nowMillis += 99_999;
    assertThat(own.ask("XADD s IDMP producer0 m * a b")).isEqualTo("1000000-0");
    own.nowMillis++;
    assertThat(own.ask("XINFO STREAM s")).contains("pids-tracked 0 iids-tracked 0 iids-added 10 iids-duplicates 1");
    assertThat(own.ask("XADD s MAXLEN 0 IDMP producer0 m * a b")).isEqualTo("1100000-0");
    assertThat(keyspace.count(new KeyName(0, Bytes.of("s")))).as("header, settings, producer, message").isEqualTo(6);
  }

  @Test
  void aTrimmingFreesExpiredMessagesAlsoAfterARestoreAndASetId() {
    var own = new Model(keyspace);
    own.repeat(10, "XADD s IDMP producer# m * a b");
    own.execute(List.of(Bytes.of("RESTORE"), Bytes.of("copy"), Bytes.of("0"), dump(own)));
    own.execute("XSETID copy 1000001-0");
    own.execute("XTRIM s MAXLEN 0");
    assertThat(own.ask("XADD s IDMP producer0 m * a b")).isEqualTo("1000000-0");
    own.nowMillis += 100_000;
    for (var key : List.of("s", "copy")) {
      own.execute("XTRIM " + key + " MAXLEN 0");
      assertThat(keyspace.count(new KeyName(0, Bytes.of(key)))).as("header, settings").isEqualTo(2);
    }
  }

  @Test
  void aDumpNeedsRedis8OnlyForMessagesOrLimits() {
    model.execute("XADD s IDMP p m * a b");
    assertThat(dump(model).at(0)).isEqualTo((byte) 27);
    model.nowMillis += 100_000;
    assertThat(dump(model).at(0)).isEqualTo((byte) 19);
    model.execute("XCFGSET s IDMP-MAXSIZE 5");
    assertThat(dump(model).at(0)).isEqualTo((byte) 27);
  }

  private static Bytes dump(Model of) {
    return ((RespValue.Bulk) of.execute("DUMP s")).bytes();
  }

  /** A pending entry that cannot be decoded fails each command that passes it. */
  @Test
  void claimPassesNoPendingEntryWhileNoneCanBeIdle() {
    model.execute("XADD s 1-0 a b");
    model.execute("XGROUP CREATE s g 0");
    model.execute("XREADGROUP GROUP g c CLAIM 100 STREAMS s >");
    var key = new KeyName(0, Bytes.of("s"));
    var pending = keyspace.inOrder(key, SortPosition.FIRST, false, 0).filter(it -> it.name().at(0) == 3).findFirst()
        .orElseThrow();
    keyspace.putElement(key, KeyElement.item(pending.name(), Bytes.EMPTY));
    model.nowMillis += 99;
    assertThat(model.execute("XREADGROUP GROUP g d CLAIM 100 STREAMS s >")).isEqualTo(RespValue.NIL_ARRAY);
    keyspace.putElement(key, pending);
    model.nowMillis++;
    assertThat(model.ask("XREADGROUP GROUP g d CLAIM 100 STREAMS s >")).isEqualTo("s 1-0 a b 100 1");
  }

  @Test
  void claimFindsEachIdleEntryWhateverTheClockAndTheOtherCommands() {
    var own = new Model();
    var random = new SplittableRandom(1);
    var commands = List.of("XREADGROUP GROUP g c COUNT 1 STREAMS s >", "XREADGROUP GROUP g c STREAMS s 0",
        "XCLAIM s g c 0 1-# IDLE 70 FORCE", "XNACK s g FAIL IDS 1 1-# FORCE", "XACK s g 1-#", "XGROUP SETID s g 0",
        "XAUTOCLAIM s g c 20 0");
    own.repeat(5, "XADD s 1-# a b");
    own.execute("XGROUP CREATE s g 0");
    for (int i = 0; i < 2_000; i++) {
      own.nowMillis += random.nextInt(-20, 30);
      own.execute(commands.get(random.nextInt(commands.size())).replace("#", "" + random.nextInt(5)));
      int minMillis = random.nextInt(1, 100);
      own.execute("XREADGROUP GROUP g d CLAIM " + minMillis + " STREAMS s >");
      assertThat(own.ask("XPENDING s g IDLE " + minMillis + " - + 9")).as("step %d", i).isEmpty();
    }
  }

  @Test
  void claimDeliversReleasedEntriesAndThenTheIdlestAndThenNewOnes() {
    var own = new Model();
    own.repeat(5, "XADD s 1-# a b");
    own.execute("XGROUP CREATE s g 0");
    own.execute("XREADGROUP GROUP g c COUNT 4 STREAMS s >");
    own.execute("XCLAIM s g c 0 1-1 IDLE 500 JUSTID");
    own.nowMillis += 100;
    own.execute("XCLAIM s g c 0 1-2 JUSTID");
    own.execute("XNACK s g SILENT IDS 1 1-3");
    assertThat(own.ask("XREADGROUP GROUP g d CLAIM 100 STREAMS s >"))
        .isEqualTo("s 1-3 a b 1000100 0 1-1 a b 600 1 1-0 a b 100 1 1-4 a b 0 0");
  }
}
