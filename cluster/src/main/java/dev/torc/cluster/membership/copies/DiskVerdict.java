package dev.torc.cluster.membership.copies;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Whether a data directory is the latest of its node, by the answers of other members.
 *
 * <p>
 * One answer can prove that it is not. But an answer that knows nothing later proves little: the member may have an
 * empty disk, or an older copy. So such an answer counts only for slots that the member's own disk has acquired, and
 * not at all if another report or the directory outdates that disk. A member learns what the other replicas know before
 * it acquires a slot.
 *
 * <p>
 * A directory of formats 1 to 4 has no disk with a number. Any later generation makes it an older copy.
 *
 * @param generation the latest that the directory or a member knows
 * @param known the disks of this node, as the directory and the members know them
 * @param salvaged the slots in which a former disk still counts
 */
public record DiskVerdict(Kind kind, long generation, Disks known, SlotSet salvaged) {
  public enum Kind {
    /** The answers decide nothing. The node is in doubt, and asks again. */
    UNCONFIRMED,
    LATEST,
    /** Another copy of this disk has run further. */
    OLDER_COPY,
    /** No copy of this disk has run further, but the node has run on another disk since. */
    FORMER_DISK
  }

  /**
   * @param answers the latest answer of each other member of this node's cluster that has answered
   * @param laterLife a generation of this node that gossip has reported, and that another process had
   * @param ring the latest one
   */
  public static DiskVerdict of(DirectoryLabel own, List<State> answers, OptionalLong laterLife, Ring ring) {
    var telling = answers.stream().filter(answer -> entries(answer, own.id()).findAny().isPresent()).toList();
    var reports = new Reports(own, telling);
    var disk = own.disk();
    long generation = Math.max(Math.max(own.generation(), laterLife.orElse(0)),
        telling.stream().flatMap(answer -> entries(answer, own.id())).filter(own::isOutlivedBy)
            .mapToLong(Member::generation).max().orElse(0));
    var known = reports.of(own.id());
    boolean isOutlived = generation > own.generation() || laterLife.isPresent() || known.hasSuccessorOf(disk);
    var kind = Kind.UNCONFIRMED;
    var salvaged = SlotSet.NONE;
    // Without a number, the disk is from a time in which its successors stored no acquired slots.
    if (known.hasLaterCopyOf(disk) || isOutlived && disk.number() == 0) {
      kind = Kind.OLDER_COPY;
    } else if (isOutlived && !ring.isEmpty()) {
      var superseded = known.superseded(disk);
      int[] slots = IntStream.range(0, Slot.COUNT)
          .filter(slot -> !superseded.contains(slot) && ring.preferenceList(slot).isOwner(own.id())).toArray();
      if (IntStream.of(slots).allMatch(slot -> reports.areEnough(slot, ring, known.hasSuccessorOf(disk)))) {
        kind = Kind.FORMER_DISK;
        salvaged = SlotSet.of(slots);
      }
    } else if (!isOutlived && telling.stream().anyMatch(answer -> reports.confirm(answer, ring))) {
      kind = Kind.LATEST;
    }
    return new DiskVerdict(kind, generation, disk.number() == 0 ? known : known.merge(Disks.of(disk)), salvaged);
  }

  /** Whether the node must not continue with its database. */
  public boolean isOutdated() {
    return kind == Kind.OLDER_COPY || kind == Kind.FORMER_DISK;
  }

  private static Stream<Member> entries(State answer, NodeId id) {
    return answer.entries().stream().filter(entry -> entry.id().equals(id));
  }

  /** The reports of the members that have answered. */
  private static final class Reports {
    private final NodeId self;
    private final TreeMap<NodeId, DiskReport> all = new TreeMap<>();
    /** The disks of those members whose reports count. */
    private final TreeMap<NodeId, Disk> current = new TreeMap<>();

    private Reports(DirectoryLabel own, List<State> answers) {
      this.self = own.id();
      answers.stream().flatMap(answer -> answer.disks().stream()).filter(report -> !report.from().equals(self))
          .forEach(report -> all.put(report.from(), report));
      all.values().stream()
          .filter(report -> !own.known().of(report.from()).merge(of(report.from())).outdates(report.own()))
          .forEach(report -> current.put(report.from(), report.own()));
    }

    private Disks of(NodeId member) {
      return all.values().stream().map(report -> report.known().of(member)).reduce(Disks.NONE, Disks::merge);
    }

    /** If all members have answered, no later answer can add anything. */
    private boolean confirm(State answer, Ring ring) {
      var disk = answer.disks().map(report -> current.get(report.from())).orElse(null);
      return disk != null && !disk.acquired().isEmpty() || haveAnswered(answer.entries().stream()
          .filter(entry -> entry.state() == MemberState.NORMAL).map(Member::id).toList(), ring);
    }

    /**
     * A majority of the other owners stores each acquired slot. So half of them know all such slots. If no other disk
     * is known, the later generation may be that of a later copy, and any one owner may know its number.
     */
    private boolean areEnough(int slot, Ring ring, boolean hasSuccessor) {
      var others = ring.preferenceList(slot).owned().filtered(node -> !node.equals(self)).nodes();
      long knowing = others.stream().map(current::get).filter(disk -> disk != null && disk.acquired().contains(slot))
          .count();
      return hasSuccessor && 2 * knowing >= others.size() || haveAnswered(others, ring);
    }

    private boolean haveAnswered(List<NodeId> members, Ring ring) {
      return members.stream().allMatch(member -> member.equals(self) || all.containsKey(member)
          || ring.topology().flatMap(it -> it.member(member)).filter(TopologyMember::isDead).isPresent());
    }
  }
}
