package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** All replicas of some keys are down, and the other nodes get writes that they cannot keep. */
class HintQuotaTest {
  private static final int NODES = 5;
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "{k}" + i).toList();

  /** Answers a refused hint as if it were stored. */
  private static final class CountsARefusedHint extends Schedule {
    @Override
    public Optional<StoreAnswer> withoutRoom(StoreStep step, StoreAnswer refusal) {
      return Optional.of(step instanceof HintStep.Keep ? new StoreAnswer.Merged(StoreAnswer.Before.NOTHING) : refusal);
    }
  }

  /** Drops its hints for room, although no replica has them. */
  private static final class DropsForRoom extends Schedule {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var more = new ArrayList<>(super.effects(node, effects));
      var hints = node.disk().store().hints();
      if (effects.stream().anyMatch(it -> SimNode.stepOf(it).orElse(null) instanceof HintStep.ListOldest)
          && hints.bytes() > cluster.hintLimits().quota().softBytes()) {
        hints.all().forEach((id, hint) -> more
            .add(new Effect.Store(-1,
                new HintStep.Drop(id.owner(), id.key(), hint.record(), HintStep.Why.HANDED_OVER))));
      }
      return more;
    }
  }

  @Test
  void eachAcknowledgedWriteReachesTheReplicasAndTheOthersAreRefused() {
    assertThat(lostWrites(new Schedule())).isEmpty();
    assertThat(lostWrites(new DropsForRoom())).isNotEmpty();
  }

  private static List<String> lostWrites(Schedule schedule) {
    int[] fallbacks = stopReplicas(schedule);
    schedule.cluster.node(fallbacks[1]).stop(false);
    schedule.pass(3_000);
    var acknowledged = write(schedule, fallbacks[0], Level.ANY, KEYS);
    assertThat(acknowledged).hasSizeBetween(2, KEYS.size() / 2);
    assertThat(schedule.call(schedule.connect(fallbacks[0]).at(Level.ANY), "SET {k}0 more").getFirst())
        .startsWith("-BUSY the hints of this node take ");
    schedule.pass(10 * SimConfig.FEW_HINTS.maxAgeMillis());

    IntStream.of(schedule.replicas("k")).forEach(node -> schedule.cluster.node(node).start());
    schedule.pass(5_000);
    var found = KEYS.stream().filter(key -> schedule.get(fallbacks[0], key).reply().equals("v")).toList();
    assertThat(found).isSubsetOf(acknowledged);
    assertThat(schedule.cluster.violations().found()).isEmpty();
    return acknowledged.stream().filter(key -> !found.contains(key)).toList();
  }

  @Test
  void aRefusedHintDoesNotCountForItsWrite() {
    assertThat(writeBesideAFullFallback(new Schedule())).isEmpty();
    assertThat(writeBesideAFullFallback(new CountsARefusedHint())).isNotEmpty();
  }

  /** Once it has reported that it holds no hint, the others may remove it without a further question. */
  @Test
  void aNodeThatLeavesTakesNoWriteAsItsOwnHint() {
    var schedule = new Schedule().begin(NODES, true, "k").withQuickDisks();
    var leaves = schedule.cluster
        .node(schedule.cluster.indexOf(schedule.cluster.ring().fallbacks(Schedule.key("k").slot()).getFirst()));
    leaves.topology().change(new OperatorChange.Stand(leaves.id(), TopologyMember.Standing.OUT));
    schedule.passUntil(() -> leaves.ring().isLeaving(leaves.id()));
    IntStream.range(0, NODES).filter(node -> node != leaves.index())
        .forEach(node -> schedule.part(node, leaves.index()));
    schedule.pass(3_000);

    assertThat(schedule.call(schedule.connect(leaves.index()).at(Level.ANY), "SET k v").getFirst())
        .startsWith("-NOREPLICAS");
  }

  /** The coordinator's hints are cleared, so only the other fallback is full. */
  private static List<String> writeBesideAFullFallback(Schedule schedule) {
    int[] fallbacks = stopReplicas(schedule);
    write(schedule, fallbacks[1], Level.ANY, KEYS);
    schedule.cluster.node(fallbacks[0]).disk().store().hints().all().clear();
    return write(schedule, fallbacks[0], Level.SLOPPY, List.of("k"));
  }

  /** Returns the other nodes. */
  private static int[] stopReplicas(Schedule schedule) {
    schedule.seed = LongStream.iterate(schedule.seed, seed -> seed + 1)
        .filter(seed -> SimCluster.hasFewHints(new SimKernel(seed, false))).findFirst().orElseThrow();
    schedule.timeoutMillis = 1_000;
    schedule.begin(NODES, false, "k").withQuickDisks();
    schedule.cluster.oracle().leaveOut(KEYS.stream().map(Schedule::key).toList());
    IntStream.of(schedule.replicas("k")).forEach(node -> schedule.cluster.node(node).stop(false));
    schedule.pass(3_000);
    return IntStream.range(0, NODES).filter(node -> schedule.cluster.node(node).isUp()).toArray();
  }

  /** Returns the keys whose write was acknowledged. */
  private static List<String> write(Schedule schedule, int node, Level level, List<String> keys) {
    var acknowledged = new ArrayList<String>();
    for (var key : keys) {
      if (schedule.call(schedule.connect(node).at(level), "SET " + key + " v").equals(List.of("+OK"))) {
        acknowledged.add(key);
      }
    }
    return acknowledged;
  }
}
