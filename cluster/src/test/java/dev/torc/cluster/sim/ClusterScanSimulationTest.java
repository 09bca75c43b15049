package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.ScanScope;
import dev.torc.cluster.data.ring.SlotMap;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.wire.StandInCodec;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Cluster clients scan the slots while nodes stop, return and suspect each other. Each node learns of a change at a
 * time of its own. A scan that gets no error must cover each slot.
 */
@Tag("system")
class ClusterScanSimulationTest {
  private static final long ACTIVE_MILLIS = 3 * ScanScope.MAX_SCAN_MILLIS;
  private static final long TICK_MILLIS = 10_000;
  private static final int PAGE_SLOTS = Slot.COUNT / 4;
  private static final Map<Integer, Ring> RINGS = new TreeMap<>();

  /** The rule that the nodes lack. */
  private enum Lack {
    NOTHING,
    FORMER_SLOTS,
    EPOCHS,
    STAND_INS,
    SLOTS_BEFORE_A_RESTART
  }

  @Test
  void eachScanCoversAllSlotsAndAQuietClusterHasNoDuplicates() {
    int scans = 0;
    for (long seed : Seeds.of(TestSize.of(8, 200)).toArray()) {
      var run = new Run(seed, Lack.NOTHING);
      assertThat(run.scannedSlots()).as("of the new cluster of seed %d", seed).isEqualTo(Slot.COUNT);
      run.disturb();
      assertThat(run.incomplete).as("seed %d", seed).isEmpty();
      run.rest();
      assertThat(run.scannedSlots()).as("of the quiet cluster of seed %d", seed).isEqualTo(Slot.COUNT);
      scans += run.complete;
    }
    assertThat(scans).isGreaterThan(50);
  }

  @ParameterizedTest
  @EnumSource(names = "NOTHING", mode = EnumSource.Mode.EXCLUDE)
  void withoutAnyOneRuleAScanMissesSlots(Lack lack) {
    assertThat(Seeds.ofSearch(50, any -> true).anyMatch(seed -> !new Run(seed, lack).disturb().incomplete.isEmpty()))
        .isTrue();
  }

  private static synchronized Ring ring(int nodes, int centers) {
    return RINGS.computeIfAbsent(10 * nodes + centers, unknown -> Ring.of(IntStream.range(0, nodes)
        .mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", "center" + i % centers)).toList(), 3));
  }

  private static final class Run {
    private final SimKernel kernel;
    private final RandomStream random;
    private final Lack lack;
    private final Ring ring;
    private final Map<NodeId, Node> nodes = new TreeMap<>();
    private final List<String> incomplete = new ArrayList<>();
    private int complete;

    Run(long seed, Lack lack) {
      this.kernel = new SimKernel(seed, false);
      this.random = kernel.stream("scans", 0);
      this.lack = lack;
      this.ring = ring(3 + (int) (seed % 2), seed % 4 == 3 ? 2 : 1);
      ring.members().forEach(member -> nodes.put(member.id(), new Node(member.id())));
      nodes.values().forEach(node -> node.start(false));
      nodes.values().forEach(node -> node.spread(true));
      kernel.every(TICK_MILLIS, () -> nodes.values().forEach(Node::publish));
      kernel.runUntil(TICK_MILLIS);
    }

    Run disturb() {
      strike();
      IntStream.range(0, 3).forEach(client -> scan());
      kernel.runUntil(ACTIVE_MILLIS + ScanScope.MAX_SCAN_MILLIS);
      return this;
    }

    void rest() {
      kernel.runUntil(kernel.now() + ScanScope.MAX_SCAN_MILLIS);
    }

    /** By the masters of one data centre. */
    int scannedSlots() {
      var map = nodes.values().iterator().next().map;
      return masters(map).stream().flatMap(node -> node.scanned().stream()).mapToInt(SlotRange::size).sum();
    }

    /** One fault at a time: a node stops, or only one other node suspects it. */
    private void strike() {
      var all = List.copyOf(nodes.values());
      var victim = random.oneOf(all);
      var observer = random.oneOf(all);
      long millis = random.between(5_000, 200_000);
      if (observer.equals(victim) || random.nextBoolean()) {
        victim.scope = null;
        victim.spread(false);
        // It serves clients before it is fit to be announced.
        kernel.after(millis / 2, () -> victim.start(true));
        kernel.after(millis, () -> victim.spread(true));
      } else {
        observer.learn(victim.id, false);
        kernel.after(millis, () -> observer.learn(victim.id, true));
      }
      long next = millis + random.between(5_000, random.nextBoolean() ? 100_000 : 900_000);
      if (kernel.now() + next < ACTIVE_MILLIS) {
        kernel.after(next, this::strike);
      }
    }

    private void scan() {
      if (kernel.now() < ACTIVE_MILLIS) {
        kernel.after(random.between(1_000, 30_000), random.nextBoolean()
            ? () -> new Scan().byMasters(masters(anyMap()))
            : () -> new Scan().byEpochs(SlotSet.NONE));
      }
    }

    private SlotMap anyMap() {
      return random.oneOf(nodes.values().stream().filter(Node::isUp).toList()).map;
    }

    private List<Node> masters(SlotMap map) {
      var masters = new ArrayList<>(
          map.entries().stream().map(SlotMap.Entry::node).distinct().map(nodes::get).toList());
      Collections.shuffle(masters, random);
      return masters;
    }

    private final class Node {
      private final NodeId id;
      private final Set<NodeId> serving = new TreeSet<>();
      /** Null while the node is down. */
      private ScanScope scope;
      private SlotMap map;

      Node(NodeId id) {
        this.id = id;
      }

      boolean isUp() { return scope != null; }

      void start(boolean wasMember) {
        scope = new ScanScope(id, wasMember && lack != Lack.SLOTS_BEFORE_A_RESTART);
        learn(id, !wasMember);
      }

      void spread(boolean serves) {
        nodes.values().forEach(node -> kernel.after(random.between(0, 2_000), () -> node.learn(id, serves)));
      }

      void learn(NodeId node, boolean serves) {
        if (serves) {
          serving.add(node);
        } else {
          serving.remove(node);
        }
        map = SlotMap.of(ring, ring.dataCenter(id), List.copyOf(serving), List.of());
        publish();
      }

      void publish() {
        if (isUp()) {
          scope.onMap(ring, map, List.copyOf(serving), new Moment(kernel.now(), 1_800_000_000_000L + kernel.now()))
              .forEach((node, ranges) -> nodes.get(node).receive(ranges));
        }
      }

      private void receive(List<SlotRange> ranges) {
        if (isUp() && lack != Lack.STAND_INS) {
          scope.onStandIn(StandInCodec.decode(StandInCodec.encode(ranges)));
        }
      }

      List<SlotRange> scanned() {
        return lack == Lack.FORMER_SLOTS ? map.ranges(id) : scope.scope().ranges();
      }

      long epoch() {
        return lack == Lack.EPOCHS ? 1 : scope.scope().epoch();
      }
    }

    /** It gives up at a node that is down, and after ten minutes. */
    private final class Scan {
      private final long startMillis = kernel.now();
      private final long pageMillis = random.between(100, 35_000);
      private SlotSet found = SlotSet.NONE;

      /** As redis-py: the masters of one map, one after the other. */
      void byMasters(List<Node> left) {
        if (left.isEmpty()) {
          end("by masters");
        } else {
          page(left.getFirst(), 0, node -> byMasters(left.subList(1, left.size())));
        }
      }

      /** As valkey-glide: the slots that a node has after its scan are done, unless its epoch has changed. */
      void byEpochs(SlotSet done) {
        if (done.size() == Slot.COUNT) {
          end("by epochs");
          return;
        }
        var first = done.ranges().stream().findFirst().filter(it -> it.from() == 0);
        var master = nodes.get(anyMap().node(first.map(it -> it.to() + 1).orElse(0)));
        long epoch = master.isUp() ? master.epoch() : 0;
        page(master, 0,
            node -> byEpochs(node.epoch() == epoch ? done.union(SlotSet.of(anyMap().ranges(node.id))) : done));
      }

      private void page(Node node, int from, Consumer<Node> then) {
        if (!node.isUp() || kernel.now() - startMillis > ScanScope.MAX_SCAN_MILLIS) {
          scan();
          return;
        }
        found = found
            .union(SlotSet.of(SlotRange.common(node.scanned(), List.of(new SlotRange(from, from + PAGE_SLOTS - 1)))));
        if (from + PAGE_SLOTS == Slot.COUNT) {
          then.accept(node);
        } else {
          kernel.after(pageMillis, () -> page(node, from + PAGE_SLOTS, then));
        }
      }

      private void end(String kind) {
        if (found.size() == Slot.COUNT) {
          complete++;
        } else {
          incomplete.add("the scan " + kind + " from " + startMillis + " to " + kernel.now() + " ms has " + found);
        }
        scan();
      }
    }
  }
}
