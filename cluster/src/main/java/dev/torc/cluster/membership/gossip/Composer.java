package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.detection.Detector;
import dev.torc.cluster.membership.detection.Rumours;
import dev.torc.cluster.network.message.GossipMessage.Ack;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.GossipMessage.Beat;
import dev.torc.cluster.network.message.GossipMessage.Syn;
import dev.torc.cluster.network.message.GossipMessage.Want;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.Suspicion;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Fills datagrams. The codec measures every part first, and a part that does not fit waits for a later round. Changes
 * that were passed on least often go first, and the digests are of random members. So every part gets its turn.
 */
final class Composer {
  /**
   * How many digests of random members are in a {@link Beat} to a random peer. With three such peers an interval, a
   * node sends about a kilobyte in each interval.
   */
  static final int DIGESTS = 8;
  private static final int ID_BYTES = 8;

  private final GossipConfig config;
  private final MemberTable table;
  private final Rumours<NodeId> changedEntries;
  private final Detector detector;
  private final RandomGenerator random;
  private final RandomOrder order;

  Composer(GossipConfig config, MemberTable table, Rumours<NodeId> changedEntries, Detector detector,
      RandomGenerator random) {
    this.config = config;
    this.table = table;
    this.changedEntries = changedEntries;
    this.detector = detector;
    this.random = random;
    this.order = new RandomOrder(random);
  }

  void onMembers(List<NodeId> peers) {
    order.onPeers(peers);
  }

  /** The room that is left in one datagram. */
  private static final class Room {
    private int leftBytes;

    Room(int bytes) {
      leftBytes = bytes;
    }

    boolean take(int bytes) {
      if (bytes > leftBytes) {
        return false;
      }
      leftBytes -= bytes;
      return true;
    }

    /** Sets up to {@code bytes} aside. */
    Room split(int bytes) {
      int part = Math.min(bytes, leftBytes);
      leftBytes -= part;
      return new Room(part);
    }
  }

  private Room room() {
    return new Room(config.maxDatagramBytes() - GossipCodec.overheadBytes(config.cluster()));
  }

  /**
   * @param policies the digest of this node's policies
   * @param epoch of the topology that this node follows
   * @param targets to how many members this message goes
   * @param count how many digests of random members it carries
   */
  Beat beat(long wallMillis, long policies, long epoch, int targets, int count) {
    Room room = room();
    MemberDigest self = table.self().digest();
    room.take(GossipCodec.sizeBytes(self));
    var votes = votes(room.split(config.maxDatagramBytes() / 2), targets);
    var digests = refuted(room, targets);
    var entries = new Entries(room.split(config.maxDatagramBytes() / 4));
    entries.addRumours(targets);
    addRandom(digests, room, Math.min(count, order.size()));
    return new Beat(config.cluster(), wallMillis, policies, epoch, self, votes, entries.list, digests);
  }

  /** Returns the heartbeat of a peer to it. This proves to the peer that the message is recent. */
  Beat echo(long wallMillis, long policies, long epoch, MemberDigest peer) {
    return new Beat(config.cluster(), wallMillis, policies, epoch, table.self().digest(), List.of(), List.of(),
        List.of(peer));
  }

  private List<Suspicion> votes(Room room, int targets) {
    var votes = new ArrayList<Suspicion>();
    for (Suspicion vote : detector.votes().leastSentFirst()) {
      if (room.take(GossipCodec.sizeBytes(vote))) {
        votes.add(vote);
        detector.votes().onSent(vote, targets, table.size());
      }
    }
    return votes;
  }

  private List<MemberDigest> refuted(Room room, int targets) {
    var digests = new ArrayList<MemberDigest>();
    for (NodeId peer : detector.refuted().leastSentFirst()) {
      Member member = table.member(peer);
      if (member == null) {
        detector.refuted().drop(peer);
      } else if (room.take(GossipCodec.sizeBytes(member.digest()))) {
        digests.add(member.digest());
        detector.refuted().onSent(peer, targets, table.size());
      }
    }
    return digests;
  }

  private void addRandom(List<MemberDigest> digests, Room room, int count) {
    for (int i = 0; i < count; i++) {
      Member member = table.member(order.next());
      if (room.take(GossipCodec.sizeBytes(member.digest()))) {
        digests.add(member.digest());
      }
    }
  }

  /**
   * At least half of the room is for digests. Until this node has published its founders, they get all that is left.
   */
  Syn syn(long wallMillis, long policies, long epoch) {
    Room room = room();
    var entries = new Entries(room);
    entries.add(table.self());
    Room forDigests = room.split(config.maxDatagramBytes() / 2);
    entries.addRumours(1);
    if (!table.isClosed()) {
      forDigests.leftBytes += room.leftBytes;
    }
    var digests = new ArrayList<MemberDigest>();
    addRandom(digests, forDigests, Math.min(order.size(), config.maxDatagramBytes() / ID_BYTES));
    return new Syn(config.cluster(), wallMillis, table.size(), table.view(), policies, epoch, entries.list, digests);
  }

  /** @param suspicions the votes that stand */
  Ack ack(Syn syn, List<Suspicion> suspicions) {
    Room room = room();
    Room forVotes = room.split(config.maxDatagramBytes() / 4);
    var votes = shuffled(suspicions).stream().filter(vote -> forVotes.take(GossipCodec.sizeBytes(vote))).toList();
    room.leftBytes += forVotes.leftBytes;
    var wants = new ArrayList<NodeId>();
    var beats = new ArrayList<MemberDigest>();
    var entries = new Entries(room);
    entries.add(table.self());
    syn.entries().stream().limit(1).flatMap(sender -> successorOf(sender.digest()).stream()).forEach(entries::add);
    for (MemberDigest theirs : syn.digests()) {
      Member mine = table.member(theirs.id());
      if (isLacking(theirs)) {
        if (room.take(ID_BYTES)) {
          wants.add(theirs.id());
        }
      } else if (mine != null && mine.digest().isNewerThan(theirs)) {
        if (!mine.digest().isOfSameEntryAs(theirs)) {
          entries.add(mine);
        } else if (room.take(GossipCodec.sizeBytes(mine.digest()))) {
          beats.add(mine.digest());
        }
      }
    }
    entries.addRumours(1);
    if (syn.known() < table.size()) {
      addUnmentioned(entries, syn);
    }
    return new Ack(config.cluster(), table.view(), votes, entries.list, beats, wants);
  }

  /**
   * The entry of a later process with the identity of the sender. The members send their gossip to that one. So the
   * sender must get it with the answer that shows it a live peer, or it would serve from its outdated disk.
   */
  Optional<Member> successorOf(MemberDigest sender) {
    return Optional.ofNullable(table.member(sender.id())).filter(known -> known.generation() > sender.generation());
  }

  /** Asks for the entries that the sender has and this node lacks. */
  Want want(Beat beat) {
    var wants = new ArrayList<NodeId>();
    Room room = room();
    if (isLacking(beat.sender()) || isLackingFields(beat.sender())) {
      wants.add(beat.sender().id());
    }
    for (MemberDigest theirs : beat.digests()) {
      if (isLacking(theirs) && room.take(ID_BYTES)) {
        wants.add(theirs.id());
      }
    }
    return new Want(config.cluster(), wants);
  }

  /** Whether the digest names an entry that this node lacks and would take. */
  private boolean isLacking(MemberDigest theirs) {
    Member mine = table.member(theirs.id());
    return mine == null
        ? !table.isClosed()
        : !mine.id().equals(table.self().id()) && theirs.isNewerThan(mine.digest())
            && !mine.digest().isOfSameEntryAs(theirs);
  }

  /**
   * Whether a node of an older format passed the entry on without its new fields. The member itself has all of them.
   */
  private boolean isLackingFields(MemberDigest sender) {
    Member mine = table.member(sender.id());
    return mine != null && !mine.isWhole() && table.self().format() > mine.form();
  }

  /** The sender knows fewer members than this node, so a member that it did not mention may be new to it. */
  private void addUnmentioned(Entries entries, Syn syn) {
    var mentioned = new TreeSet<NodeId>();
    syn.digests().forEach(digest -> mentioned.add(digest.id()));
    syn.entries().forEach(member -> mentioned.add(member.id()));
    for (Member member : shuffled(List.copyOf(table.members()))) {
      if (!mentioned.contains(member.id())) {
        entries.add(member);
      }
    }
  }

  Ack2 ack2(List<NodeId> wants) {
    var entries = new Entries(room());
    for (NodeId wanted : wants) {
      Member member = table.member(wanted);
      if (member != null) {
        entries.add(member);
      }
    }
    return new Ack2(config.cluster(), entries.list);
  }

  /** The full entries of one message, each once. */
  private final class Entries {
    private final Room room;
    private final List<Member> list = new ArrayList<>();
    private final TreeSet<NodeId> ids = new TreeSet<>();

    Entries(Room room) {
      this.room = room;
    }

    boolean add(Member member) {
      boolean added = !ids.contains(member.id()) && room.take(GossipCodec.sizeBytes(member));
      if (added) {
        ids.add(member.id());
        list.add(member);
      }
      return added;
    }

    void addRumours(int targets) {
      for (NodeId changed : changedEntries.leastSentFirst()) {
        Member member = table.member(changed);
        if (member == null) {
          changedEntries.drop(changed);
        } else if (add(member)) {
          changedEntries.onSent(changed, targets, table.size());
        }
      }
    }
  }

  private <T> List<T> shuffled(List<T> list) {
    var copy = new ArrayList<>(list);
    Collections.shuffle(copy, random);
    return copy;
  }
}
