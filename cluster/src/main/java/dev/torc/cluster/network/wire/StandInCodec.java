package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;

/** The text of a notice with the slots that its sender announces at its receiver. From format 7 on. */
public final class StandInCodec {
  private StandInCodec() {}

  /** @param ranges ascending */
  public static Bytes encode(List<SlotRange> ranges) {
    var out = new ByteWriter(Integer.BYTES * (ranges.size() + 1));
    StepCodec.writeRanges(ranges, out);
    return Bytes.of(out.toArray());
  }

  /** @throws dev.torc.protocol.binary.MalformedException if the bytes are no ranges */
  public static List<SlotRange> decode(Bytes text) {
    var in = new ByteReader(text.array());
    var ranges = StepCodec.readRanges(in);
    in.end();
    return ranges;
  }
}
