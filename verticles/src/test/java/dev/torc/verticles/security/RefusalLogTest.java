package dev.torc.verticles.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class RefusalLogTest {
  private final RefusalLog log = new RefusalLog(NOPLogger.NOP_LOGGER);

  @Test
  void aTextIsWrittenOnceInAMinute() {
    assertThat(log.isDue("a", 0)).isTrue();
    assertThat(log.isDue("a", RefusalLog.PERIOD_MILLIS - 1)).isFalse();
    assertThat(log.isDue("b", RefusalLog.PERIOD_MILLIS - 1)).isTrue();
    assertThat(log.isDue("a", RefusalLog.PERIOD_MILLIS)).isTrue();
  }

  @Test
  void aFloodOfDifferentTextsWritesFewLines() {
    assertThat(IntStream.range(0, 10_000).filter(i -> log.isDue("text " + i, i))).hasSize(RefusalLog.MOST_LINES);
  }

  @Test
  void theBytesOfAClientWithoutTlsAreNotPartOfTheReason() {
    var failure = new DecoderException(new NotSslRecordException("not an SSL/TLS record: 4155544820736563726574"));

    assertThat(TlsFailure.reason(failure)).contains("the other side does not speak TLS");
    assertThat(TlsFailure.reason(new IOException("Connection reset"))).isEmpty();
  }
}
