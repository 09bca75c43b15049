package dev.torc.cluster.data.disk;

import dev.torc.cluster.data.ring.SlotSet;
import java.util.ArrayList;
import java.util.List;

/**
 * One database of a node, from its creation until another one takes its place.
 *
 * <p>
 * Its <em>number</em> rises while the node runs. The node syncs all writes, then the number, and only then sends it. So
 * if a peer knows a higher number than a directory, the directory is an older copy.
 *
 * <p>
 * An older copy may run unnoticed for a while, and pass the number that an absent peer knows. So numbers follow the
 * wall clock, and a disk lists the <em>gaps</em> between its last runs. A number within a gap is from another copy.
 *
 * @param id a later disk of a node has a higher one; at least the wall time of its creation, except for the first
 * @param number 0 until the disk has run in a cluster of format 5
 * @param gaps the latest last
 * @param acquired the slots that may have been whole on this disk. The other replicas store them before they count as
 *   whole. From then on, the earlier disks of the node are superseded in these slots
 */
public record Disk(long id, long number, List<Gap> gaps, SlotSet acquired) {
  /** The disk with which a node was founded, has joined, or has reached format 5. */
  public static final Disk FIRST = new Disk(0, 0, List.of(), SlotSet.ALL);
  public static final int MAX_GAPS = 8;
  /** The number of a disk of which two copies have run. It is above that of each copy. */
  private static final long FORKED = Long.MAX_VALUE;

  /** The last number of one run, and the first number of the next one. */
  public record Gap(long after, long before) {}

  public Disk {
    gaps = List.copyOf(gaps);
    if (id < 0 || number < 0 || gaps.size() > MAX_GAPS) {
      throw new IllegalArgumentException("disk " + id + " with number " + number + " and " + gaps.size() + " gaps");
    }
  }

  /** @param isFirstOfRun whether this process has not raised the number yet */
  public Disk raised(long wallMillis, boolean isFirstOfRun) {
    long next = Math.max(number + 1, wallMillis);
    var all = new ArrayList<>(gaps);
    if (isFirstOfRun) {
      all.add(new Gap(number, next));
    }
    return new Disk(id, next, all.subList(Math.max(0, all.size() - MAX_GAPS), all.size()), acquired);
  }

  public Disk acquiring(SlotSet slots) {
    return new Disk(id, number, gaps, acquired.union(slots));
  }

  /** What two reports of this disk say together. The result does not depend on their order. */
  Disk merge(Disk other) {
    if (other.number > number) {
      return other.merge(this);
    }
    boolean isForked = gaps.stream().anyMatch(gap -> gap.after < other.number && other.number < gap.before);
    return isForked ? new Disk(id, FORKED, List.of(), acquired.union(other.acquired)) : acquiring(other.acquired);
  }
}
