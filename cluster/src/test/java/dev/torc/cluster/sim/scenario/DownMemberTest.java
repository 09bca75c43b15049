package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a cluster of eight nodes, a member that is down stops reaping only where it may hold an older value. */
@Tag("system")
class DownMemberTest {
  private static final SimConfig WITH_CRASHES = new SimConfig(8, 3, SimConfig.Sync.ALWAYS, 0, 0, 0, true, false, false,
      true, false, false, 0, 0, 1, 1, false, false, 400, false, false, false, 0, false);
  private static final Key KEY = Key.of(Bytes.of("key"));
  /** A tombstone goes after about 20 s. */
  private static final long ENOUGH_MILLIS = 30_000;

  private SimCluster cluster;
  private List<Integer> keepers;
  private List<Integer> far;

  /** Hides the actors of far writes from the reaper. */
  private static final class ForgetsWhatIsFar extends Mutant {
    private StoredRecord deleted;

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step instanceof ReapStep.Reap ? new ReapStep.Reap(KEY, deleted) : step, now);
      if (answer instanceof ReapAnswer.Inspected it && it.isGone()) {
        deleted = it.record();
        var dot = deleted.siblings().getFirst().dot();
        return new ReapAnswer.Inspected(true, StoredRecord.EMPTY.update(VersionVector.EMPTY, dot, Content.TOMBSTONE));
      }
      return answer;
    }
  }

  @Test
  void itStopsOnlyTheSlotsThatItKeepsAlthoughOthersHoldHintsForIt() {
    begin(Mutant.NONE);
    int down = far.getFirst();
    cluster.node(down).stop(false);
    pass(1_000);
    var keys = IntStream.range(0, 40).mapToObj(i -> Key.of(Bytes.of("k" + i))).toList();
    for (var key : keys) {
      assertThat(write(keepers.getFirst(), key, false, Level.QUORUM)).isInstanceOf(Outcome.Written.class);
    }
    pass(ENOUGH_MILLIS);
    keys.forEach(key -> write(keepers.getFirst(), key, true, Level.QUORUM));
    pass(ENOUGH_MILLIS);
    var kept = keys.stream().filter(key -> cluster.ring().isKeeper(cluster.node(down).id(), key.slot(), 0)).toList();
    assertThat(kept).hasSizeBetween(1, keys.size() - 5);
    assertThat(keys).filteredOn(this::isStored).isEqualTo(kept);
    cluster.node(down).start();
    pass(2 * ENOUGH_MILLIS);
    assertThat(keys).noneMatch(this::isStored);
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void aWriteThatReachesNoKeeperIsTakenAndItsDeletionWaitsForEveryMember() {
    begin(Mutant.NONE);
    deleteAFarWriteWhileOneHolderIsDown();
    assertThat(isStored(KEY)).isTrue();
    startAll();
    pass(2 * ENOUGH_MILLIS);
    assertThat(isStored(KEY)).isFalse();
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void aFarWriteComesBackIfOnlyTheKeepersAreAsked() {
    begin(new ForgetsWhatIsFar());
    deleteAFarWriteWhileOneHolderIsDown();
    assertThat(isStored(KEY)).isFalse();
    startAll();
    pass(ENOUGH_MILLIS);
    assertThat(cluster.node(keepers.getFirst()).disk().store().records().get(KEY).isLive(0)).isTrue();
  }

  @Test
  void aWriteThatReachesOneReplicaAndNoOtherKeeperIsTaken() {
    begin(Mutant.NONE);
    write(keepers.getFirst(), KEY, false, Level.ALL);
    keepers.stream().skip(1).forEach(node -> cluster.node(node).stop(false));
    pass(1_000);
    assertThat(write(keepers.getFirst(), KEY, false, Level.SLOPPY)).isInstanceOf(Outcome.Written.class);
    assertThat(far).anyMatch(node -> !cluster.node(node).disk().store().hints().all().isEmpty());
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void aMemberThatWasNeverSeenWithoutHintsStopsAllSlots() {
    found(Mutant.NONE);
    cluster.node(far.getFirst()).stop(false);
    pass(2_000);
    write(keepers.getFirst(), KEY, true, Level.QUORUM);
    pass(ENOUGH_MILLIS);
    assertThat(isStored(KEY)).isTrue();
  }

  @Test
  void aStoreRefusesAHintOfASlotThatItDoesNotKeep() {
    begin(Mutant.NONE);
    var value = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 7), Content.of(Bytes.of("v")));
    var keep = List.<StoreStep>of(new HintStep.Keep(cluster.node(keepers.getFirst()).id(), KEY, value));
    var node = cluster.node(far.getFirst());
    assertThat(node.disk().store().perform(keep, node.moment())).singleElement().isInstanceOf(StoreAnswer.Failed.class);
  }

  @Test
  void theKeepersOfAKeyIncludeItsReplicasWhateverItsN() {
    found(Mutant.NONE);
    for (int n = 1; n <= WITH_CRASHES.nodes(); n++) {
      assertThat(cluster.ring().keepers(KEY.slot(), n)).doesNotHaveDuplicates()
          .containsAll(cluster.ring().preferenceList(KEY.slot(), n).nodes())
          .hasSize(Math.min(WITH_CRASHES.nodes(), Math.max(n, 3) + 2));
    }
  }

  private void deleteAFarWriteWhileOneHolderIsDown() {
    isolateTheFarNodes();
    cluster.links().look(1);
    pass(1_000);
    cluster.links().look(1);
    assertThat(write(far.getFirst(), KEY, false, Level.SLOPPY)).isInstanceOf(Outcome.Written.class);
    pass(100);
    cluster.node(far.getFirst()).stop(false);
    cluster.network().heal();
    pass(ENOUGH_MILLIS);
    assertThat(isStored(KEY)).as("the other holder has delivered its hint").isTrue();
    write(keepers.getFirst(), KEY, true, Level.QUORUM);
    pass(ENOUGH_MILLIS);
  }

  private void isolateTheFarNodes() {
    for (int node : far) {
      for (int keeper : keepers) {
        cluster.network().cut(node, keeper);
        cluster.network().cut(keeper, node);
      }
    }
  }

  private void startAll() {
    cluster.nodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
  }

  private void begin(Mutant mutant) {
    found(mutant);
    pass(2_000);
  }

  private void found(Mutant mutant) {
    cluster = new SimCluster(new SimKernel(1, false), WITH_CRASHES, mutant);
    cluster.compare();
    startAll();
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    keepers = cluster.ring().keepers(KEY.slot(), 0).stream().map(cluster::indexOf).toList();
    far = cluster.ring().fallbacks(KEY.slot()).stream().map(cluster::indexOf).filter(node -> !keepers.contains(node))
        .toList();
  }

  private boolean isStored(Key key) {
    return cluster.nodes().stream().anyMatch(node -> node.disk().store().records().containsKey(key));
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }

  private Outcome write(int node, Key key, boolean deletes, Level level) {
    long write = cluster.clients().nextWrite();
    var content = deletes ? WriteNumbers.tombstone(write) : Content.of(WriteNumbers.value(write, 0));
    var outcomes = new ArrayList<Outcome>();
    cluster.clients().ask(node, Asked.write(key, content, level), write, false, outcomes::add);
    while (outcomes.isEmpty()) {
      pass(20);
    }
    return outcomes.getFirst();
  }
}
