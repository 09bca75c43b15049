package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.IdTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.MemberState;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * All members as one node knows them, with the node itself.
 *
 * <p>
 * One rule decides whether an entry replaces another of the same member: {@link Member#isOverriddenBy}. So tables that
 * received the same entries in any order are equal. Two checks come first:
 * <ul>
 * <li>A table is <em>closed</em> when its own node has published its set of founders. Then it takes an unknown id only
 * if the topology names it ({@link #admit}).
 * <li>A member keeps its position and weight. Otherwise a node that restarts without its data would remove its part of
 * the ring.
 * </ul>
 */
final class MemberTable {
  enum Merge {
    STALE,
    /** An unknown member, or a change of position or weight. */
    REFUSED,
    /**
     * Another process of the same identity and generation is known. One of the two runs on an older copy of the data.
     */
    ANOTHER_LIFE,
    /** A later heartbeat, nothing else. */
    BEAT,
    /** A new or changed entry. */
    CHANGED
  }

  private final IdTable<Member> members = new IdTable<>();
  /** The members of the topology; empty in the first epoch. */
  private final TreeSet<NodeId> admitted = new TreeSet<>();
  private final NodeId selfId;
  private Member self;
  private long view;
  private int structure;

  MemberTable(Member configured, List<Member> persisted) {
    selfId = configured.id();
    persisted.forEach(this::put);
    put(resumed(configured, members.get(selfId)));
  }

  /** The configured entry, at the position that it had in its last run. */
  private static Member resumed(Member self, Member last) {
    return last == null
        ? self
        : new Member(self.id(), self.name(), Math.max(self.generation(), last.generation() + 1), self.version(),
            self.heartbeat(), self.host(), self.clientPort(), self.peerPort(), self.zone(), self.dataCenter(),
            last.hasPosition() ? last.weight() : self.weight(), last.state(), last.founders(), last.position(),
            self.load(), self.form(), self.ports(), self.service(), self.access());
  }

  Member self() {
    return self;
  }

  /** Replaces this node's own entry. {@link #merge} never does. */
  void setSelf(Member entry) {
    put(entry);
  }

  private void put(Member entry) {
    Member before = members.put(entry.id(), entry);
    self = entry.id().equals(selfId) ? entry : self;
    if (before == null || before.state() != entry.state()) {
      structure++;
    }
    view ^= entry.standing() ^ (before == null ? 0 : before.standing());
  }

  /** A digest of all entries without versions, heartbeats and load. Nodes that know the same members have the same. */
  long view() {
    return view;
  }

  /** Changes whenever a member comes or leaves. */
  int structure() {
    return structure;
  }

  boolean isClosed() { return self().founders() != 0; }

  /** Takes entries of these nodes from now on, and drops those of all others. Returns whether an entry was dropped. */
  boolean admit(List<NodeId> ids) {
    admitted.clear();
    admitted.addAll(ids);
    var gone = members.values().stream().map(Member::id)
        .filter(id -> !admitted.contains(id) && !id.equals(selfId)).toList();
    for (var id : gone) {
      view ^= members.get(id).standing();
      members.remove(id);
      structure++;
    }
    return !gone.isEmpty();
  }

  Merge merge(Member received) {
    Member known = members.get(received.id());
    Member entry = known == null ? received : received.joinedWith(known);
    if (entry.id().equals(selfId)) {
      return Merge.STALE;
    }
    if (known == null && isClosed() && !admitted.contains(entry.id())) {
      return entry.state() == MemberState.LEFT ? Merge.STALE : Merge.REFUSED;
    }
    if (known != null && known.state() != MemberState.LEFT && entry.state() != MemberState.LEFT
        && known.isOfAnotherLifeThan(entry)) {
      return Merge.ANOTHER_LIFE;
    }
    if (known != null && !known.isOverriddenBy(entry)) {
      return Merge.STALE;
    }
    if (known != null && known.hasPosition() && !keepsPlace(known, entry)) {
      return Merge.REFUSED;
    }
    put(entry);
    boolean sameEntry = known != null && known.state() == entry.state() && known.form() == entry.form()
        && known.digest().isOfSameEntryAs(entry.digest());
    return sameEntry ? Merge.BEAT : Merge.CHANGED;
  }

  /** Takes the heartbeat if it is a later one of the entry that is here. */
  Merge merge(MemberDigest beat) {
    Member known = members.get(beat.id());
    if (known == null || known.state() == MemberState.LEFT || beat.id().equals(selfId)
        || !known.digest().isOfSameEntryAs(beat)
        || !beat.isNewerThan(known.digest())) {
      return Merge.STALE;
    }
    members.put(beat.id(), known.withHeartbeat(beat.heartbeat()));
    return Merge.BEAT;
  }

  private static boolean keepsPlace(Member known, Member entry) {
    return entry.state() == MemberState.LEFT
        || entry.position() == known.position() && entry.weight() == known.weight();
  }

  /** Null for an unknown id. */
  Member member(NodeId id) {
    return members.get(id);
  }

  int size() {
    return members.size();
  }

  Collection<Member> members() {
    return members.values();
  }

  /** All members without this node and those that left. */
  List<Member> peers() {
    return members.values().stream().filter(it -> !it.id().equals(selfId) && it.state() != MemberState.LEFT).toList();
  }

  /** The members that have positions in the ring. */
  List<RingMember> ringMembers() {
    return members.values().stream().filter(Member::isInRing).map(Member::ringMember).toList();
  }
}
