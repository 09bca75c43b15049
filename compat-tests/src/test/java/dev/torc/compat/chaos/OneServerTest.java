package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnEightCores;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first contract on real nodes, which get only the settings that they need to meet and to be reached. */
@Tag("alone")
@Tag("system")
@OnEightCores
class OneServerTest {
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void withTheDefaultsTheHistoryIsThatOfOneServer() {
    assertThat(OneServerRun.violationWith()).isEmpty();
  }
}
