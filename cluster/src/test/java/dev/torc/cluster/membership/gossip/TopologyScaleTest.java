package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.topology.Agreement;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyEffect;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures how soon a thousand nodes agree on a topology and follow it, what it costs, and what a join moves. */
@Tag("long")
class TopologyScaleTest {
  private static final int SIZE = 1_000;
  private static final int REPLICAS = 3;
  private static final int LONGEST_DELAY_MILLIS = 5;
  private static final RingMember NEWCOMER = place(new NodeId(1), SIZE);

  private final GossipNet net = GossipNet.standing(SIZE, SIZE, GossipNet.defaults("torc", SIZE));
  private final Random random = new Random(1);
  private final TreeMap<NodeId, Agreement> agreements = new TreeMap<>();
  private int messages;
  private Optional<Topology> chosen = Optional.empty();

  private static RingMember place(NodeId id, int position) {
    return new RingMember(id, position, 1, "zone", "dc");
  }

  @Test
  void aThousandNodesFollowAJoinInTwoSecondsAndItMovesTheShareOfOneNode() {
    var members = new ArrayList<RingMember>();
    net.nodes.forEach(node -> members.add(place(node.id, members.size())));
    var founded = Topology.first(Ring.of(members, REPLICAS));
    net.nodes.forEach(node -> {
      node.follow(founded);
      agreements.put(node.id,
          new Agreement(node.id, founded, AcceptorState.none(Seat.ofFounder(node.id).number()), random));
    });
    agreements.values().forEach(agreement -> agreements.keySet().forEach(agreement::onPeerUp));

    var asked = net.nodes.getFirst();
    perform(asked, agreements.get(asked.id).change(1, new OperatorChange.Join(NEWCOMER, Optional.empty()), 5_000,
        asked.moment()));
    long agreed = millisUntil(() -> chosen.isPresent());
    long followed = agreed + millisUntil(() -> net.nodes.stream()
        .allMatch(node -> node.topology.orElseThrow().epoch() == chosen.orElseThrow().epoch()));
    int moved = gained(founded, TopologyExamples.settled(chosen.orElseThrow()));
    System.out.printf(Locale.ROOT, "topology, %,d nodes, up to %d ms between two: an epoch is chosen after %d ms with "
        + "%d messages, and all nodes follow it after %d ms. Each fetches %,d bytes. A join moves %d of %,d copies of "
        + "slots%n", SIZE, LONGEST_DELAY_MILLIS, agreed, messages, followed,
        TopologyCodec.encode(chosen.orElseThrow()).length, moved, REPLICAS * Slot.COUNT);
    assertThat(followed).isLessThanOrEqualTo(2_000);
    assertThat(moved).isBetween(1, 2 * REPLICAS * Slot.COUNT / SIZE);
  }

  private long millisUntil(BooleanSupplier holds) {
    long start = net.nowMillis();
    while (!holds.getAsBoolean()) {
      assertThat(net.nowMillis() - start).as("in time").isLessThan(5_000);
      net.run(1);
    }
    return net.nowMillis() - start;
  }

  /** How many slots got another replica. It must be the new node each time. */
  private static int gained(Topology before, Topology after) {
    int gained = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var owners = new ArrayList<>(after.owners().of(slot).first(0));
      owners.removeAll(before.owners().of(slot).first(0));
      assertThat(owners).isSubsetOf(NEWCOMER.id());
      gained += owners.size();
    }
    return gained;
  }

  private void perform(GossipNet.Node node, List<TopologyEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case TopologyEffect.Send own when own.to().equals(node.id) ->
          perform(node, agreements.get(node.id).onMessage(node.id, own.message(), node.moment()));
        case TopologyEffect.Send send -> send(node.id, send.to(), send.message());
        case TopologyEffect.Follow follow -> {
          chosen = Optional.of(follow.topology());
          node.follow(follow.topology());
        }
        case TopologyEffect.SaveVotes save -> {
        }
        case TopologyEffect.Ended ended -> {
        }
        case TopologyEffect.Recovered recovered -> {
        }
        case TopologyEffect.Declined declined -> throw new AssertionError(declined);
      }
    }
  }

  private void send(NodeId from, NodeId to, TopologyMessage message) {
    messages++;
    net.later(1 + random.nextInt(LONGEST_DELAY_MILLIS), () -> net.nodes.stream().filter(node -> node.id.equals(to))
        .forEach(node -> perform(node, agreements.get(to).onMessage(from, message, node.moment()))));
  }
}
