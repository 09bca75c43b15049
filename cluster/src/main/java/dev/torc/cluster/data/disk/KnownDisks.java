package dev.torc.cluster.data.disk;

import dev.torc.cluster.data.ring.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The disks of some members. A node stores this with its own disk in it, and sends parts of it to its peers. */
public record KnownDisks(SortedMap<NodeId, Disks> members) {
  public static final KnownDisks NONE = new KnownDisks(new TreeMap<>());

  public KnownDisks {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  public Disks of(NodeId member) {
    return members.getOrDefault(member, Disks.NONE);
  }

  /** Replaces what is known of the member. */
  public KnownDisks with(NodeId member, Disks disks) {
    var all = new TreeMap<>(members);
    all.put(member, disks);
    return new KnownDisks(all);
  }

  public KnownDisks merge(KnownDisks other) {
    var all = new TreeMap<>(members);
    other.members.forEach((member, disks) -> all.merge(member, disks, Disks::merge));
    all.values().removeIf(Disks.NONE::equals);
    return new KnownDisks(all);
  }

  /** An entry for each of these members, also if nothing is known of it. */
  public KnownDisks about(Collection<NodeId> some) {
    var all = new TreeMap<NodeId, Disks>();
    some.forEach(member -> all.put(member, of(member)));
    return new KnownDisks(all);
  }

  public KnownDisks only(Predicate<NodeId> isKept) {
    var all = new TreeMap<>(members);
    all.keySet().removeIf(isKept.negate());
    return new KnownDisks(all);
  }
}
