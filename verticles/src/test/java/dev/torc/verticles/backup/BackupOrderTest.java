package dev.torc.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupOrderTest {
  @Test
  void aNodeThatGainsSlotsReportsThoseThatItHasWhole() {
    var progress = new BackupOrder.Progress(new NodeId(1), 2, 4, true, "", SlotSet.of(0, 9, 10, 16_383),
        Optional.empty());

    assertThat(BackupOrder.Progress.of(progress.encoded())).isEqualTo(progress);
    assertThat(progress.encoded().text()).as("for a leader of format 6").contains("\"whole\":false");
  }
}
