package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.function.Predicate;

/** Which sets of replicas reach a level. A set has one bit for each place. {@link Quorum} collects the answers. */
sealed interface QuorumRule {
  /** @param lostSynced the replicas that count towards the level, but not towards the majority that it promises */
  boolean isMetBy(long replicas, long lostSynced);

  Threshold owners();

  /** The same as {@link #owners} if the slot is not moving. */
  Threshold next();

  QuorumRule withFallback(int place);

  /** @param places of the replicas of which so many must succeed */
  record Threshold(long places, int required) implements QuorumRule {
    @Override
    public boolean isMetBy(long replicas, long lostSynced) {
      return count(replicas) >= required && (lostSynced == 0 || keepsMajority(replicas & ~lostSynced));
    }

    private boolean keepsMajority(long replicas) {
      int majority = Long.bitCount(places) / 2 + 1;
      return required < majority || count(replicas) >= majority;
    }

    int count(long replicas) {
      return Long.bitCount(replicas & places);
    }

    @Override
    public Threshold owners() {
      return this;
    }

    @Override
    public Threshold next() {
      return this;
    }

    @Override
    public QuorumRule withFallback(int place) {
      return new Threshold(places | 1L << place, required);
    }
  }

  /**
   * While a slot is moving, the level must be reached twice: among the owners, and among the next owners. A node that
   * is both counts in both. Otherwise a quorum of the one set could miss what a quorum of the other has acknowledged.
   */
  record Joint(Threshold owners, Threshold next) implements QuorumRule {
    @Override
    public boolean isMetBy(long replicas, long lostSynced) {
      return owners.isMetBy(replicas, lostSynced) && next.isMetBy(replicas, lostSynced);
    }

    @Override
    public QuorumRule withFallback(int place) {
      return this;
    }
  }

  /** For a level that counts each data centre on its own: the requirement of one, and all the rest. */
  record InDataCenter(Threshold center, QuorumRule rest) implements QuorumRule {
    @Override
    public boolean isMetBy(long replicas, long lostSynced) {
      return center.isMetBy(replicas, lostSynced) && rest.isMetBy(replicas, lostSynced);
    }

    @Override
    public Threshold owners() {
      return rest.owners();
    }

    @Override
    public Threshold next() {
      return rest.next();
    }

    @Override
    public QuorumRule withFallback(int place) {
      return new InDataCenter(center, rest.withFallback(place));
    }
  }

  static QuorumRule of(Level level, List<NodeId> order, PreferenceList replicas, Ring ring) {
    QuorumRule rule = replicas.isMoving()
        ? new Joint(among(level, order, replicas::isOwner), among(level, order, replicas::isNext))
        : new Threshold(Quorum.first(order.size()), level.required(replicas.owners()));
    if (level == Level.EACH_QUORUM && ring.hasDataCenters()) {
      for (var set : List.<Predicate<NodeId>>of(replicas::isOwner, replicas::isNext)) {
        for (var center : order.stream().filter(set).map(ring::dataCenter).distinct().toList()) {
          rule = new InDataCenter(among(level, order, set.and(node -> ring.dataCenter(node).equals(center))), rule);
        }
      }
    }
    return rule;
  }

  private static Threshold among(Level level, List<NodeId> order, Predicate<NodeId> counts) {
    long places = Quorum.places(order, counts);
    return new Threshold(places, level.required(Long.bitCount(places)));
  }
}
