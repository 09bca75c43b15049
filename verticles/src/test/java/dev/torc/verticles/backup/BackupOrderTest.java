package dev.torc.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.protocol.Bytes;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupOrderTest {
  @Test
  void aNodeThatGainsSlotsReportsThoseThatItHasWhole() {
    var progress = new BackupOrder.Progress(new NodeId(1), 2, 4, true, "", SlotSet.of(0, 9, 10, 16_383),
        Optional.empty());

    assertThat(BackupOrder.Progress.of(progress.encoded())).isEqualTo(progress);
    assertThat(progress.encoded().text()).as("for a leader of format 5").contains("\"whole\":false");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeOfFormatFiveCountsForAllSlotsOrForNone(boolean isWhole) {
    var former = "{\"node\":1,\"steps\":4,\"failure\":\"\",\"whole\":" + isWhole + ",\"copy\":null}";

    assertThat(BackupOrder.Progress.of(Bytes.of(former)).whole()).isEqualTo(isWhole ? SlotSet.ALL : SlotSet.NONE);
  }
}
