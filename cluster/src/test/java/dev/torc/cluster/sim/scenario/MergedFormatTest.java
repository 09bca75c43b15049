package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The merged path knows the format of the cluster. */
class MergedFormatTest {
  private final Schedule schedule = new Schedule().begin(3, false, "k").withQuickDisks();

  @ParameterizedTest
  @ValueSource(strings = {"JSON.GET k", "BITOP ONE k a b"})
  void aCommandOfFormatSevenIsRefusedBesideFormatSix(String line) {
    assertThat(call(line)).isIn("$-1", ":0");
    schedule.cluster.nodes().forEach(node -> node.coordinators().forEach(loop -> loop.onFormat(Format.SIXTH)));
    assertThat(call(line)).contains("needs format 7");
  }

  private String call(String line) {
    return schedule.call(schedule.connect(0).at(Level.ONE), line).getFirst();
  }
}
