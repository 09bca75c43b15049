package dev.torc.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.storage.slot.ScanRanges;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import org.junit.jupiter.api.Test;

class SlotCodecTest {
  @Test
  void aStoreOfFormat4GetsAListingWithoutItsParts() {
    var range = new SlotRange(5, 9);
    var listing = SlotStep.Records.of(range, ScanRanges.of(new SlotRange(6, 7)), 100);
    assertThat(sent(listing, Format.CURRENT)).isEqualTo(listing);
    assertThat(sent(listing, Format.FOURTH)).isEqualTo(new SlotStep.Records(range, new ScanPoint(6, 0), 100));
  }

  private static SlotStep sent(SlotStep step, int format) {
    var out = new ByteWriter(0).inFormat(format);
    SlotCodec.write(step, out);
    return SlotCodec.readStep(new ByteReader(out.toArray()).inFormat(format));
  }
}
