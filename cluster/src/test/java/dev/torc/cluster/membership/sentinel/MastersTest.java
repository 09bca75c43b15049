package dev.torc.cluster.membership.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nodes with links that break, and gossip that is lost or late, under a seed. */
class MastersTest {
  private static final Bytes NAME = Bytes.of("shop");
  private static final Bytes CONFIGURED = Bytes.of("mymaster");
  private static final Bytes USER = Bytes.of("app");
  private static final long TICK_MILLIS = 100;

  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<NodeId, Node> nodes = new TreeMap<>();
  private final Set<Set<NodeId>> broken = new HashSet<>();
  private final Set<NodeId> unfit = new HashSet<>();
  private final List<Runnable> inFlight = new ArrayList<>();
  private double loss;
  private Moment now = new Moment(1_000_000, 1_000_000);

  private final class Node implements Masters.Effects {
    private final Masters masters;
    private final List<Bytes> switched = new ArrayList<>();
    private int depositions;

    Node(NodeId id) {
      masters = new Masters(id, List.of(CONFIGURED), random, this);
    }

    @Override
    public void send(NodeId to, Bytes gossip) {
      if (random.nextDouble() >= loss) {
        inFlight.add(() -> nodes.get(to).masters.onGossip(gossip));
      }
    }

    @Override
    public void onSwitch(Bytes name, NodeId from, NodeId to) {
      switched.add(name);
    }

    @Override
    public void onDeposed() {
      depositions++;
    }

    @Override
    public void onIsolation(boolean isIsolated) {}
  }

  /** Returns the master of the name, for which only one node was asked. */
  private NodeId start(int count) {
    nodes.clear();
    inFlight.clear();
    random.longs(count, 1, Long.MAX_VALUE).mapToObj(NodeId::new).toList().forEach(id -> nodes.put(id, new Node(id)));
    run(Masters.SETTLE_MILLIS);
    var asked = nodes.get(anyNode()).masters;
    asked.onAsked(USER, NAME);
    var master = asked.masterOf(NAME, now).node();
    run(1_000);
    return master;
  }

  private NodeId anyNode() {
    return List.copyOf(nodes.keySet()).get(random.nextInt(nodes.size()));
  }

  private List<NodeId> without(NodeId node) {
    return nodes.keySet().stream().filter(it -> !it.equals(node)).toList();
  }

  private void cutOff(NodeId node) {
    without(node).forEach(other -> broken.add(Set.of(node, other)));
  }

  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
      now = now.plus(TICK_MILLIS);
      nodes.forEach((id, node) -> {
        var peers = without(id).stream().filter(peer -> !broken.contains(Set.of(id, peer))).toList();
        var fit = Stream.concat(peers.stream(), Stream.of(id)).filter(it -> !unfit.contains(it)).toList();
        node.masters.onTick(new Masters.Outlook(peers, fit, 2 * (peers.size() + 1) >= nodes.size()), now);
      });
      var due = inFlight.stream().filter(message -> random.nextDouble() >= loss).toList();
      inFlight.removeAll(due);
      due.forEach(Runnable::run);
    }
  }

  private NodeId agreed(Bytes name) {
    var named = nodes.values().stream().filter(it -> !it.masters.isIsolated())
        .map(it -> it.masters.masterOf(name, now).node()).distinct().toList();
    assertThat(named).hasSize(1);
    return named.getFirst();
  }

  @Test
  void namesSpreadOverTheNodesAndOnlySomeAreKept() {
    start(5);
    assertThat(IntStream.range(0, 1_000).mapToObj(i -> agreed(Bytes.of("app" + i))).distinct()).hasSize(5);
    var masters = nodes.get(anyNode()).masters;
    IntStream.range(0, 1_000).forEach(i -> masters.onAsked(USER, Bytes.of("app" + i)));
    assertThat(masters.names()).hasSize(1 + AskedNames.MAX_NAMES).contains(Bytes.of("app999"));
  }

  @Test
  void theNamesOfOneUserSilenceNeitherAConfiguredNameNorThatOfAnotherUser() {
    var first = start(3);
    var masters = nodes.get(first).masters;
    masters.onAsked(USER, NAME);
    masters.masterOf(CONFIGURED, now);
    run(1_000);
    var other = Bytes.of("other");
    masters.onAsked(other, NAME);
    IntStream.range(0, 1_000).forEach(i -> masters.onAsked(other, Bytes.of("other" + i)));
    run(1_000);

    Stream.of(NAME, CONFIGURED).forEach(name -> masters.replace(masters.masterOf(name, now), now));
    run(1_000);
    assertThat(nodes.values()).allSatisfy(node -> assertThat(node.switched).contains(NAME, CONFIGURED));
  }

  @Test
  void aNameWithSpacesFromAnOlderNodeGetsNoEvents() {
    start(3);
    var masters = nodes.get(anyNode()).masters;
    masters.onGossip(new ByteWriter(64).all(List.of(Bytes.of("shop x x 127.0.0.1 1"), Bytes.of("plain")),
        (name, out) -> out.bytes(name)).all(List.<MasterChoice>of(), MasterChoice::write).finish());
    assertThat(masters.names()).containsExactly(CONFIGURED, NAME, Bytes.of("plain"));
  }

  @Test
  void aMasterThatIsCutOffIsReplacedOnceAndDoesNotReturn() {
    var first = start(3);
    cutOff(first);
    run(1_000);
    var second = agreed(NAME);
    assertThat(second).isNotEqualTo(first);
    assertThat(nodes.get(first).masters.isIsolated()).isTrue();
    assertThat(nodes.get(first).depositions).isOne();

    broken.removeIf(link -> !link.contains(second));
    run(Masters.SETTLE_MILLIS / 2);
    broken.clear();
    run(10_000);
    assertThat(agreed(NAME)).isEqualTo(second);
    assertThat(nodes.values()).allSatisfy(node -> assertThat(node.switched).containsExactly(NAME));
  }

  @Test
  void aMasterThatIsUnfitGivesWayAtOnce() {
    var first = start(3);
    unfit.add(first);
    run(TICK_MILLIS);
    assertThat(agreed(NAME)).isNotEqualTo(first);
    assertThat(nodes.get(first).depositions).isOne();
  }

  @Test
  void neitherAResetLinkNorARestartOfAnotherNodeChangesTheMaster() {
    var master = start(3);
    cutOff(master);
    run(Masters.UNFIT_MILLIS);
    broken.clear();
    var restarted = without(master).getFirst();
    nodes.put(restarted, new Node(restarted));
    assertThat(nodes.get(restarted).masters.masterOf(NAME, now).node()).isEqualTo(restarted);
    run(10_000);
    assertThat(agreed(NAME)).isEqualTo(master);
    assertThat(nodes.get(master).depositions).isZero();
  }

  @Test
  void afterAnyFaultsAllNodesSettleOnAMasterThatAllReach() {
    loss = 0.2;
    for (int round = 0; round < 100; round++) {
      start(3 + round % 5);
      for (int fault = 0; fault < 6; fault++) {
        cutOff(anyNode());
        unfit.add(anyNode());
        broken.remove(Set.copyOf(without(anyNode()).subList(0, 2)));
        run(random.nextInt(5_000));
        broken.clear();
        unfit.clear();
      }
      var apart = Set.copyOf(without(anyNode()).subList(0, 2));
      broken.add(apart);
      run(30_000);
      var master = agreed(NAME);
      run(3_000);
      assertThat(agreed(NAME)).as("round %d", round).isEqualTo(master).isNotIn(apart);
    }
  }
}
