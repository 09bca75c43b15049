package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.config.OpenFiles;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientLimitTest {
  @TempDir
  Path directory;

  @Test
  void clientsPeersTablesAndTheNodesOwnFilesFitIntoTheLimitOfTheProcess() {
    var config = OneNode.config(directory, Map.of("event-loops", "4"));
    for (long limit : new long[] {1_024, 4_096, 65_536, 1 << 20}) {
      for (int members : new int[] {1, 3, 30}) {
        var files = new OpenFiles(limit);
        int most = ClientLimit.most(config, members, files);
        assertThat(most + files.tables() + 2L * 4 * members + 100).isLessThanOrEqualTo(limit);
        assertThat(most).as(limit + " files, " + members + " members").isGreaterThanOrEqualTo((int) limit / 4);
      }
    }
  }

  @Test
  void aTinyLimitLeavesRoomForAnOperator() {
    assertThat(ClientLimit.most(OneNode.config(directory, Map.of()), 3, new OpenFiles(64))).isPositive();
  }
}
