package dev.torc.protocol.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RespPiecesTest {
  @Test
  void piecesHaveTheSameBytesAndShareLargeValues() {
    var large = Bytes.of(new byte[1 << 20]);
    var items = new ArrayList<>(Collections.nCopies(100_000, RespValue.bulk("item")));
    items.addAll(50_000, Collections.nCopies(3, RespValue.bulk(large)));
    var whole = new RespBuffer();
    var parts = RespBuffer.inPieces();
    RespEncoder.encode(RespValue.array(items), RespVersion.RESP2, whole);
    RespEncoder.encode(RespValue.array(items), RespVersion.RESP2, parts);
    assertThat(parts.wholeSize()).isEqualTo(whole.size());

    var pieces = parts.takePieces();
    var joined = new ByteArrayOutputStream();
    pieces.forEach(joined::writeBytes);
    joined.writeBytes(parts.take());
    assertThat(Arrays.equals(joined.toByteArray(), whole.take())).isTrue();
    assertThat(pieces.stream().filter(piece -> piece.length > 300_000).map(piece -> piece == large.array()))
        .containsExactly(true, true, true);
    assertThat(parts.wholeSize()).isZero();
  }
}
