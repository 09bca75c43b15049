package dev.torc.cluster.network.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlotCodecTest {
  @Test
  void aStoreGetsAListingWithItsParts() {
    var range = new SlotRange(5, 9);
    var listing = SlotStep.Records.of(range, ScanRanges.of(new SlotRange(6, 7)), 100);
    assertThat(sent(listing, Format.CURRENT)).isEqualTo(listing);
  }

  @Test
  void aListingContinuesWithinAPosition() {
    var key = Key.of(3, Bytes.of("name"));
    var listing = new SlotStep.Records(SlotRange.ALL.getFirst(), ScanPoint.of(key), 100).behind(Optional.of(key));
    assertThat(sent(listing, Format.CURRENT)).isEqualTo(listing);
  }

  private static SlotStep sent(SlotStep step, int format) {
    var out = new ByteWriter(0).inFormat(format);
    SlotCodec.write(step, out);
    return SlotCodec.readStep(new ByteReader(out.toArray()).inFormat(format));
  }
}
