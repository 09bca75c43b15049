package dev.torc.cluster.data.disk;

import dev.torc.cluster.data.ring.SlotSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The known disks of one member, the latest last.
 *
 * <p>
 * If there are too many, the disk with the fewest acquired slots is dropped, and the next one inherits them. So many
 * starts on empty disks do not displace a real one, and a dropped disk is superseded wherever it was whole.
 */
public record Disks(List<Disk> all) {
  public static final Disks NONE = new Disks(List.of());
  public static final int MAX_DISKS = 4;

  public Disks {
    all = List.copyOf(all.size() > 1 ? merged(all) : all);
  }

  private static List<Disk> merged(List<Disk> all) {
    var byId = new TreeMap<Long, Disk>();
    all.forEach(disk -> byId.merge(disk.id(), disk, Disk::merge));
    var kept = new ArrayList<>(byId.values());
    while (kept.size() > MAX_DISKS) {
      int place = kept.indexOf(kept.subList(0, kept.size() - 1).stream()
          .min(Comparator.comparingInt(disk -> disk.acquired().size())).orElseThrow());
      var dropped = kept.remove(place);
      kept.set(place, kept.get(place).acquiring(dropped.acquired()));
    }
    return kept;
  }

  public static Disks of(Disk disk) {
    return new Disks(List.of(disk));
  }

  public Disks merge(Disks other) {
    return equals(other) ? this : new Disks(Stream.concat(all.stream(), other.all.stream()).toList());
  }

  public Disk latest() {
    return all.isEmpty() ? Disk.FIRST : all.getLast();
  }

  /** A new empty disk. The time orders it behind disks that are not known here. */
  public Disk next(long wallMillis) {
    return new Disk(Math.max(latest().id() + 1, wallMillis), 1, List.of(), SlotSet.NONE);
  }

  /** Whether another copy of the disk has run further than this one. */
  public boolean hasLaterCopyOf(Disk disk) {
    return all.stream().anyMatch(known -> known.id() == disk.id() && known.merge(disk).number() > disk.number());
  }

  public boolean hasSuccessorOf(Disk disk) {
    return latest().id() > disk.id();
  }

  /** Whether the member must not continue with that disk. */
  public boolean outdates(Disk disk) {
    return hasLaterCopyOf(disk) || hasSuccessorOf(disk);
  }

  /** The slots that later disks have acquired. */
  public SlotSet superseded(Disk disk) {
    return all.stream().filter(known -> known.id() > disk.id()).map(Disk::acquired).reduce(SlotSet.NONE,
        SlotSet::union);
  }
}
