package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.membership.gossip.GossipEffect.Formed;
import dev.torc.cluster.membership.gossip.GossipEffect.MembersChanged;
import dev.torc.cluster.membership.gossip.GossipEffect.RingChanged;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import java.util.List;

/**
 * Announces each change of the table once: first the entries to persist, then the ring, then that the cluster has
 * formed.
 */
final class Announcements {
  private List<Member> members = List.of();
  private List<RingMember> ring = List.of();
  private boolean formed;
  /** Whether the last announced entries could not be persisted. */
  private boolean owed;

  void announce(MemberTable table, List<GossipEffect> effects) {
    List<Member> membersNow = List.copyOf(table.members());
    if (table.isClosed() && !sameStanding(membersNow, members)) {
      members = membersNow;
      owed = false;
      effects.add(new MembersChanged(membersNow));
    }
    boolean formedNow = table.self().state() == MemberState.NORMAL;
    List<RingMember> ringNow = formedNow ? table.ringMembers() : List.of();
    if (!ringNow.equals(ring)) {
      ring = ringNow;
      effects.add(new RingChanged(ringNow));
    }
    if (formedNow && !formed) {
      formed = true;
      effects.add(new Formed());
    }
  }

  boolean isOwed() { return owed; }

  /** The entries could not be persisted. They are announced again, and so are the effects behind them. */
  void onUnsaved(List<GossipEffect> undone) {
    owed = true;
    members = List.of();
    for (var effect : undone) {
      if (effect instanceof RingChanged) {
        ring = List.of();
      } else if (effect instanceof Formed) {
        formed = false;
      }
    }
  }

  private static boolean sameStanding(List<Member> now, List<Member> before) {
    boolean same = now.size() == before.size();
    for (int i = 0; same && i < now.size(); i++) {
      same = now.get(i).standsAs(before.get(i));
    }
    return same;
  }
}
