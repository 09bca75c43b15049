package dev.torc.verticles.transfer;

import static dev.torc.verticles.transfer.UnfinishedImports.BANDS;
import static dev.torc.verticles.transfer.UnfinishedImports.BAND_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.resp.RespValue;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

class UnfinishedImportsTest {
  @Test
  void aTimeIsRealAlsoIfItsImportBeginsOrEndsDuringTheExport() {
    var keys = new HashMap<String, RespValue>();
    var times = new UnfinishedImports.RealTimes((database, commands) -> commands.stream()
        .map(get -> keys.getOrDefault(get.getLast().text(), RespValue.NIL)).toList());
    long held = (BANDS + 1) * BAND_MILLIS + 7;
    assertThat(times.applyAsLong(held)).isEqualTo(held);
    keys.put(UnfinishedImports.keyOfBand(1), RespValue.bulk("id"));
    assertThat(times.applyAsLong(held)).isEqualTo(7);
    keys.clear();
    assertThat(times.applyAsLong(held + BAND_MILLIS)).isEqualTo(held + BAND_MILLIS);
    assertThat(times.applyAsLong(held)).isEqualTo(7);
  }
}
