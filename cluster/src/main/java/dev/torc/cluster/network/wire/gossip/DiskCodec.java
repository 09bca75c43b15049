package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The binary form of {@link KnownDisks}, in messages and on disk. */
public final class DiskCodec {
  private static final int MIN_MEMBER_BYTES = 9;

  private DiskCodec() {}

  static void write(DiskReport report, ByteWriter out) {
    write(report.known(), out.i64(report.from().value()));
  }

  static DiskReport readReport(ByteReader in) {
    return new DiskReport(new NodeId(in.i64()), read(in));
  }

  public static ByteWriter write(KnownDisks known, ByteWriter out) {
    return out.all(List.copyOf(known.members().entrySet()),
        (member, to) -> to.i64(member.getKey().value()).all(member.getValue().all(), DiskCodec::write));
  }

  /** @throws MalformedException if the bytes are no such table */
  public static KnownDisks read(ByteReader in) {
    var members = new TreeMap<NodeId, Disks>();
    for (int left = in.count(MIN_MEMBER_BYTES); left > 0; left--) {
      var id = new NodeId(in.i64());
      var disks = new ArrayList<Disk>();
      for (int count = in.below(Disks.MAX_DISKS + 1); count > 0; count--) {
        disks.add(readDisk(in));
      }
      members.put(id, new Disks(disks));
    }
    return new KnownDisks(members);
  }

  private static void write(Disk disk, ByteWriter out) {
    out.varint(disk.id()).varint(disk.number()).all(disk.gaps(),
        (gap, to) -> to.varint(gap.after()).varint(gap.before()));
    write(disk.acquired(), out);
  }

  private static Disk readDisk(ByteReader in) {
    try {
      return new Disk(in.varint(), in.varint(), in.all(2, each -> new Disk.Gap(each.varint(), each.varint())),
          readSlots(in));
    } catch (IllegalArgumentException impossible) {
      throw new MalformedException(impossible.getMessage());
    }
  }

  /** Each range as its distance from the one before, and its size. */
  public static ByteWriter write(SlotSet slots, ByteWriter out) {
    var ranges = slots.ranges();
    out.varint(ranges.size());
    int end = 0;
    for (var range : ranges) {
      out.varint(range.from() - end).varint(range.size() - 1);
      end = range.to() + 1;
    }
    return out;
  }

  public static SlotSet readSlots(ByteReader in) {
    var ranges = new ArrayList<SlotRange>();
    for (int left = in.count(2), end = 0; left > 0; left--) {
      int from = end + in.below(Slot.COUNT - end);
      end = from + in.below(Slot.COUNT - from) + 1;
      ranges.add(new SlotRange(from, end - 1));
    }
    return SlotSet.of(ranges);
  }
}
