package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.DetectorWait.DETECTION_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DetectorWaitTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  private final List<NodeId> up = new ArrayList<>(List.of(SELF, SECOND, THIRD));
  private final DetectorWait<String> wait = new DetectorWait<>(SELF, up::contains);

  @Test
  void aStepDoesNotWaitForThisNodeNorForOneThatIsDown() {
    up.remove(THIRD);
    assertThat(wait.onStep(List.of(THIRD), "remove", 0)).contains("remove");
    assertThat(wait.onStep(List.of(SELF, SECOND), "recover", 0)).contains("recover");
    assertThat(due(0, DETECTION_MILLIS)).isEmpty();
  }

  @Test
  void aStepRunsOnceWhenAllItsNodesAreDown() {
    assertThat(wait.onStep(List.of(SECOND, THIRD), "recover", 0)).isEmpty();
    up.remove(SECOND);
    assertThat(due(0, 1)).isEmpty();
    up.remove(THIRD);
    assertThat(due(0, 2)).containsExactly("recover");
    assertThat(due(0, 3)).isEmpty();
  }

  @Test
  void theWaitForANodeThatIsUpEndsOnlyIfItIsHeardAfterTheTimeOfADetection() {
    assertThat(wait.onStep(List.of(SECOND), "remove", 0)).isEmpty();
    assertThat(due(0.5, DETECTION_MILLIS - 1)).isEmpty();
    assertThat(due(3, DETECTION_MILLIS)).isEmpty();
    assertThat(due(0.5, DETECTION_MILLIS)).containsExactly("remove");
  }

  private List<String> due(double phi, long millis) {
    return wait.onTick(id -> Optional.of(phi), millis);
  }
}
