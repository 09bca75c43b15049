package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that removes more elements than one batch takes ends with the result that it has in one piece. */
class TrimInPartsTest {
  private static final int SIZE = 11;
  private static final int PART = 3;
  private static final int FARTHEST = SIZE + 2;

  @ParameterizedTest
  @CsvSource({"RPUSH k #, LTRIM, LRANGE", "ZADD k # m#, ZREMRANGEBYRANK, ZRANGE",
      "ZADD k # m#, ZREMRANGEBYSCORE, ZRANGE"})
  void eachRangeLeavesTheSameElements(String add, String trim, String list) {
    for (int start = -FARTHEST; start <= FARTHEST; start++) {
      for (int stop = -FARTHEST; stop <= FARTHEST; stop++) {
        var whole = new Model();
        var parts = limited();
        whole.repeat(SIZE, add);
        parts.repeat(SIZE, add);
        whole.execute(trim + " k " + start + " " + stop);
        runInParts(parts, trim, start + " " + stop);
        assertThat(parts.ask(list + " k 0 -1")).as("%d %d", start, stop).isEqualTo(whole.ask(list + " k 0 -1"));
      }
    }
  }

  private static Model limited() {
    return new Model(new MemoryKeyspace(), new CommandLimits(1 << 20, 1 << 20, PART).in(CommandLimits.Parts.SMALL));
  }

  private static void runInParts(Model model, String trim, String range) {
    model.execute(trim + " k " + range);
    model.rest().ifPresent(rest -> {
      assertThat(rest.removed()).isEqualTo(PART);
      runInParts(model, trim, rest.indexes().map(it -> it.start() + " " + it.stop()).orElse(range));
    });
  }
}
