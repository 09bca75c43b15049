package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import org.junit.jupiter.api.Test;

/** A single command copies few elements in one batch. */
class ElementLimitTest {
  private static final int PART = 3;

  @Test
  void aCopyOfMoreElementsIsRefusedBeforeItWrites() {
    var model = limited();
    model.repeat(PART + 1, "SADD k #");
    model.execute("SET to kept");
    assertThat(model.ask("RENAME k to")).isEqualTo("-ERR the command writes more than 3 elements");
    assertThat(model.ask("GET to")).isEqualTo("kept");
  }

  @Test
  void aResultOfMoreElementsIsStoredWhole() {
    var model = limited();
    model.repeat(PART + 1, "SADD k #");
    model.execute("SET to replaced");
    assertThat(model.ask("SUNIONSTORE to k")).isEqualTo("4");
    assertThat(model.ask("SINTERCARD 2 to k")).isEqualTo("4");
  }

  private static Model limited() {
    return new Model(new MemoryKeyspace(), new CommandLimits(1 << 20, 1 << 20, PART));
  }
}
