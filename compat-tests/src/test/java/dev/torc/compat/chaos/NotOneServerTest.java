package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnEightCores;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The run of {@link OneServerTest} with settings under which it must fail. */
@Tag("alone")
@Tag("long")
@OnEightCores
class NotOneServerTest {
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void sloppyLevelsWithASyncEachSecondAreNotOneServer() {
    assertThat(OneServerRun.violationWith("cluster.read-level=sloppy", "cluster.write-level=sloppy",
        "engine.fsync=everysec")).get().asString().startsWith("not linearizable");
  }
}
