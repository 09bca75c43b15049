package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * How the first nodes form a cluster without a leader. The next step is a function of what one founder knows.
 *
 * <p>
 * The configuration says how many founders to expect. When a node knows exactly that many, it publishes the digest of
 * this set and its own position, and never changes them. Its position is its rank by id among the founders, or among
 * those of its zone ({@link Placement}); each founder takes as many positions as its weight. When all founders have
 * published the same digest, the cluster has formed.
 *
 * <p>
 * Two different sets that share a node cannot both form, even if messages are lost or late. Positions do not overlap,
 * because equal digests mean equal ranks. A founder stops with a reason if a cluster runs already, if there are too
 * many founders, or if another founder published another set. No later message could resolve that.
 */
public final class Founding {

  /** The next step. */
  sealed interface Verdict {
    record Wait() implements Verdict {}

    record Publish(int position, long founders) implements Verdict {}

    record Form() implements Verdict {}

    record Refuse(String reason) implements Verdict {}
  }

  private static final Verdict WAIT = new Verdict.Wait();

  private Founding() {}

  /** The entries of these founders after they have formed a cluster, without any message between them. */
  public static List<Member> formed(List<Member> founders, int replicas) {
    long digest = digest(founders);
    return founders.stream()
        .map(founder -> founder.withStanding(MemberState.NORMAL, digest, position(founder, founders, replicas)))
        .toList();
  }

  /** @param members all that the founder {@code self} knows, with itself */
  static Verdict judge(Member self, Collection<Member> members, GossipConfig config) {
    if (self.state() == MemberState.LEFT) {
      return new Verdict.Refuse(
          "this node has left the cluster and cannot return; start a new node with an empty data directory");
    }
    for (Member member : members) {
      if (member.state() == MemberState.NORMAL && member.founders() != self.founders()) {
        return new Verdict.Refuse(
            "the cluster runs already (" + member.name() + " at " + member.host() + ":" + member.peerPort()
                + " is in its ring); start this node with torc join, so that it is added");
      }
    }
    return self.founders() == 0
        ? beforePublishing(self, members, config.expect(), config.replicas())
        : afterPublishing(self, members);
  }

  private static Verdict beforePublishing(Member self, Collection<Member> members, int expect, int replicas) {
    if (members.size() > expect) {
      return new Verdict.Refuse(
          "there are " + members.size() + " founders, but " + expect + " are expected: " + names(members));
    }
    if (members.size() < expect) {
      return WAIT;
    }
    int positions = members.stream().mapToInt(Member::weight).sum();
    if (positions > PositionTable.MAX_POSITIONS) {
      return new Verdict.Refuse(
          "the founders' weights add up to " + positions + ", the limit is " + PositionTable.MAX_POSITIONS);
    }
    return new Verdict.Publish(position(self, members, replicas), digest(members));
  }

  private static int position(Member self, Collection<Member> members, int replicas) {
    var places = members.stream().map(Founding::unplaced).toList();
    return Placement.suiting(self.dataCenter(), places, Copies.spread(replicas)).rank(unplaced(self), places);
  }

  private static RingMember unplaced(Member founder) {
    return new RingMember(founder.id(), 0, founder.weight(), founder.zone(), founder.dataCenter());
  }

  private static Verdict afterPublishing(Member self, Collection<Member> members) {
    boolean agreed = true;
    for (Member member : members) {
      if (member.founders() != 0 && member.founders() != self.founders()) {
        return new Verdict.Refuse(member.name() + " at " + member.host() + ":" + member.peerPort()
            + " founds the cluster with a different set of nodes; this node knows " + names(members));
      }
      agreed &= member.founders() == self.founders();
    }
    return agreed ? new Verdict.Form() : WAIT;
  }

  /**
   * The id of the cluster of these founders: FNV-1a over ids and weights, by id. Never 0, which means that no set was
   * published.
   */
  public static long digest(Collection<Member> members) {
    long digest = 0xcbf29ce484222325L;
    List<Member> sorted = members.stream().sorted(Comparator.comparing(Member::id)).toList();
    for (Member member : sorted) {
      for (int shift = 0; shift < 64; shift += 8) {
        digest = (digest ^ member.id().value() >>> shift & 0xff) * 0x100000001b3L;
      }
      digest = (digest ^ member.weight()) * 0x100000001b3L;
    }
    return digest == 0 ? 1 : digest;
  }

  private static String names(Collection<Member> members) {
    return String.join(", ",
        members.stream().limit(20).map(member -> member.name() + " (" + member.id() + ")").toList());
  }
}
