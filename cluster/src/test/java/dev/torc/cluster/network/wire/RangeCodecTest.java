package dev.torc.cluster.network.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RangeCodecTest {
  @Test
  void rangesByPlaceAndSearchesArriveAsTheyWereSent() {
    var draw = Selected.Range.between(ValueType.SET, Optional.empty(), Optional.empty()).page(77, 1, List.of());
    for (var range : List.of(draw, Selected.Range.count(ValueType.LIST).matching(Bytes.of("job"), 3))) {
      var out = new ByteWriter(32).inFormat(Format.CURRENT);
      SurveyCodec.write(range, out);
      assertThat(SurveyCodec.readRange(new ByteReader(out.toArray()).inFormat(Format.CURRENT))).isEqualTo(range);
    }
  }
}
