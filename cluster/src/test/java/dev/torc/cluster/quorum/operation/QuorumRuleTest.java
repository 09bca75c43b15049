package dev.torc.cluster.quorum.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each law holds for all sets of answers, on seeded lists of owners and next owners in two data centres. */
class QuorumRuleTest {
  private static final Ring RING = Ring.of(IntStream.range(0, 6)
      .mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", i < 3 ? "east" : "west")).toList(), 3);

  private record Answers(PreferenceList replicas, long succeeded, long lostSynced) {
    QuorumRule rule(Level level) {
      return QuorumRule.of(level, replicas.nodes(), replicas, RING);
    }

    boolean reach(Level level) {
      return rule(level).isMetBy(succeeded, lostSynced);
    }

    boolean haveMajorities(Predicate<NodeId> among) {
      return haveMajority(among.and(replicas::isOwner)) && haveMajority(among.and(replicas::isNext));
    }

    private boolean haveMajority(Predicate<NodeId> among) {
      var places = replicas.nodes().stream().filter(among).map(replicas::indexOf).toList();
      long intact = places.stream().filter(place -> (succeeded & ~lostSynced & 1L << place) != 0).count();
      return places.isEmpty() || 2 * intact > places.size();
    }
  }

  @Test
  void aQuorumIsAMajorityOfIntactDisksBeforeAndAfterAMove() {
    forAll(it -> it.reach(Level.QUORUM) == it.haveMajorities(node -> true));
  }

  @Test
  void eachQuorumIsAQuorumInEachDataCenter() {
    Predicate<NodeId> east = node -> RING.dataCenter(node).equals("east");
    forAll(it -> it.reach(Level.EACH_QUORUM) == (it.haveMajorities(east) && it.haveMajorities(east.negate())));
  }

  @Test
  void aLostDiskCountsBelowAMajority() {
    forAll(it -> it.replicas.isMoving() || it.replicas.size() == 1 || it.reach(Level.ONE) == (it.succeeded != 0));
  }

  @Test
  void aFallbackCountsUnlessTheSlotMoves() {
    forAll(it -> {
      int place = it.replicas.size();
      return it.rule(Level.ANY).withFallback(place).isMetBy(1L << place, 0) != it.replicas.isMoving();
    });
  }

  private static void forAll(Predicate<Answers> law) {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 100; i++) {
      var replicas = PreferenceList.moving(nodes(random), random.nextBoolean() ? nodes(random) : List.of());
      for (long succeeded = 0; succeeded < 1L << replicas.size(); succeeded++) {
        assertThat(new Answers(replicas, succeeded, random.nextBoolean() ? 0 : random.nextLong(64))).matches(law);
      }
    }
  }

  private static List<NodeId> nodes(SplittableRandom random) {
    return random.longs(random.nextInt(1, 7), 1, 7).distinct().mapToObj(NodeId::new).toList();
  }
}
