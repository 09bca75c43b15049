package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.chaos.SmallDisk;
import dev.torc.compat.process.Network;
import dev.torc.compat.process.Torc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs when the processes of all other tests have ended. No process that names the directory of these tests is left.
 */
@Tag("last")
class NothingIsLeftRunningTest {

  @Test
  void everyProcessThatTheTestsStartedHasEnded() {
    var left = Torc.running().stream().map(process -> process.info().commandLine().orElse("") + " " + process.pid())
        .toList();
    Torc.killLeftovers();
    assertThat(left).isEmpty();
  }

  @Test
  void everyHostAndDiskThatTheTestsMadeIsGone() {
    var left = Network.left();
    Network.removeLeftovers();
    assertThat(left).isEmpty();
    assertThat(SmallDisk.mounted()).isEmpty();
  }
}
