package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.detection.Detector;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Chooses the receivers of a round of gossip: random peers that are up, and sometimes one that is down. A seed is among
 * them while a founder is missing or a peer is away, because that peer may have another address now.
 */
final class Targets {
  private static final int ROUNDS_PER_DEAD_PEER = 4;

  private final GossipConfig config;
  private final List<Address> seeds;
  private final MemberTable table;
  private final Detector detector;
  private final RandomGenerator random;
  private final RandomOrder peers;
  /** How many peers were down or unreached in the last round. */
  private int lastAway;
  /** For how many rounds no peer was asked, although one that this node does not monitor is away. */
  private int waitedRounds;
  private int seedTurn;

  Targets(GossipConfig config, List<Address> seeds, MemberTable table, Detector detector, RandomGenerator random) {
    this.config = config;
    this.seeds = seeds;
    this.table = table;
    this.detector = detector;
    this.random = random;
    this.peers = new RandomOrder(random);
  }

  Contact contact(Member member) {
    return new Contact(member.host(), member.peerPort(),
        Math.clamp(member.format(), Format.SIXTH, table.self().format()));
  }

  void onMembers(List<NodeId> ids) {
    peers.onPeers(ids);
  }

  /**
   * Up to {@code count} random peers that are up.
   *
   * @param but the peer that is left out
   */
  List<NodeId> live(int count, Optional<NodeId> but) {
    var live = new TreeSet<NodeId>();
    var drawn = new ArrayList<NodeId>(count);
    for (int draws = 0; draws < peers.size() && drawn.size() < count; draws++) {
      NodeId next = peers.next();
      if (detector.isUp(next) && !but.equals(Optional.of(next)) && live.add(next)) {
        drawn.add(next);
      }
    }
    return drawn;
  }

  /**
   * In some rounds, a peer that is down or unreached. It may be back, or in the other half of a partition together with
   * all its monitors. While peers come back, one is asked in each round, because a partition may have ended. A peer
   * that this node does not monitor sends no heartbeats to it when it is back. So then the wait has a limit.
   */
  Optional<NodeId> dead() {
    var away = detector.away();
    boolean hasReturned = away.size() < lastAway;
    lastAway = away.size();
    waitedRounds = away.stream().allMatch(detector::isWatched) ? 0 : waitedRounds + 1;
    if (random.nextInt(ROUNDS_PER_DEAD_PEER) > 0 && !hasReturned && waitedRounds < ROUNDS_PER_DEAD_PEER) {
      return Optional.empty();
    }
    waitedRounds = 0;
    return away.isEmpty() ? Optional.empty() : Optional.of(away.get(random.nextInt(away.size())));
  }

  /** @param isLonely whether no peer is up */
  Optional<Contact> seed(boolean isLonely) {
    boolean wanted = isLonely || !table.isClosed() && table.size() < config.expect();
    var seed = wanted && !seeds.isEmpty() ? Optional.of(seeds.get(random.nextInt(seeds.size()))) : unknownSeed();
    return seed.map(it -> new Contact(it.host(), it.port(), Format.SIXTH));
  }

  /** While a peer is away, the seeds take turns at which no peer is known. Known addresses are asked as peers. */
  private Optional<Address> unknownSeed() {
    if (lastAway == 0 || ++seedTurn % ROUNDS_PER_DEAD_PEER != 1) {
      return Optional.empty();
    }
    var unknown = seeds.stream()
        .filter(seed -> table.members().stream().map(Address::of).noneMatch(seed::isShortFor)).toList();
    return unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(unknown.get(seedTurn / ROUNDS_PER_DEAD_PEER % unknown.size()));
  }
}
