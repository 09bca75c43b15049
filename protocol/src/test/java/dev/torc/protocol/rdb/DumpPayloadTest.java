package dev.torc.protocol.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload.Content;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The payloads are those of redis-server 7.0.15. */
class DumpPayloadTest {
  private static final int LIMIT = 1 << 20;
  private static final String COMPRESSED = "00c30a405002616261e042010161620a00949d5f0eb1dea445";
  private static final byte[] MODULE = {7, 0, 0};

  private static Bytes bytes(String hex) {
    return Bytes.of(HexFormat.of().parseHex(hex));
  }

  /** With the right checksum, whatever the body is. */
  static Bytes sealed(byte[] body, int version) {
    var payload = Arrays.copyOf(body, body.length + 10);
    payload[body.length] = (byte) version;
    payload[body.length + 1] = (byte) (version >> 8);
    long crc = Crc64.of(payload, body.length + 2);
    for (int i = 0; i < 8; i++) {
      payload[body.length + 2 + i] = (byte) (crc >>> 8 * i);
    }
    return Bytes.of(payload);
  }

  @ParameterizedTest
  @CsvSource({"10,00c00a0a006e9f57450eae63bb", "-32768,00c100800a00b540064753bb1ace",
      "100000,00c2a08601000a00f12403506f2fa674", "01,000230310a006cddc441144c7da4",
      "abc,00036162630a00d9ac303d4172a2e2", "'',00000a005d9b5c400f7fa2da",
      "2147483648,000a323134373438333634380a00e7b129a34c1d76ee"})
  void aShortValueIsDumpedAsRedisDumpsIt(String value, String payload) {
    assertThat(HexFormat.of().formatHex(DumpPayload.of(Bytes.of(value)).array())).isEqualTo(payload);
    assertThat(DumpPayload.read(bytes(payload), LIMIT)).isEqualTo(new Content.Value(Bytes.of(value)));
  }

  @Test
  void whatRedisCompressedIsExpanded() {
    assertThat(DumpPayload.read(bytes(COMPRESSED), LIMIT)).isEqualTo(new Content.Value(Bytes.of("ab".repeat(40))));
  }

  @Test
  void aValueOfAnySizeComesBack() {
    for (int size : new int[] {63, 64, 16_383, 16_384, LIMIT}) {
      var value = new byte[size];
      new Random(size).nextBytes(value);
      assertThat(DumpPayload.read(DumpPayload.of(Bytes.of(value)), LIMIT))
          .isEqualTo(new Content.Value(Bytes.of(value)));
    }
  }

  @Test
  void aChangedByteIsRefused() {
    var payload = DumpPayload.of(Bytes.of("hello")).array();
    for (int i = 0; i < payload.length; i++) {
      var changed = payload.clone();
      changed[i] ^= 4;
      assertThat(DumpPayload.read(Bytes.of(changed), LIMIT)).as("byte %d", i).isEqualTo(new Content.Damaged());
    }
    assertThat(DumpPayload.read(Bytes.of("bad"), LIMIT)).isEqualTo(new Content.Damaged());
    assertThat(DumpPayload.read(sealed(new byte[] {0, 1, 'x'}, 11), LIMIT)).isEqualTo(new Content.Value(Bytes.of("x")));
  }

  @Test
  void anotherTypeAndALongValueAreNamed() {
    assertThat(DumpPayload.read(sealed(MODULE, 10), LIMIT)).isEqualTo(new Content.OtherType());
    assertThat(DumpPayload.read(bytes(COMPRESSED), 79)).isEqualTo(new Content.TooLong());
    assertThat(DumpPayload.read(DumpPayload.of(Bytes.of("x".repeat(80))), 79)).isEqualTo(new Content.TooLong());
  }

  @Test
  void aBodyOfAnythingIsReadOrRefusedWithinTheLimit() {
    var random = new Random(3);
    for (int round = 0; round < 50_000; round++) {
      var body = new byte[random.nextInt(24)];
      random.nextBytes(body);
      if (body.length > 1 && random.nextInt(4) > 0) {
        body[0] = 0;
        body[1] = (byte) (random.nextBoolean() ? 0xc3 : body[1]);
      }
      if (DumpPayload.read(sealed(body, 10), 1_000) instanceof Content.Value value) {
        assertThat(value.bytes().size()).isLessThanOrEqualTo(1_000);
      }
    }
  }

  @Test
  void librariesThatAreTooLargeTogetherAreRefused() {
    var payload = DumpPayload.ofLibraries(Collections.nCopies(1_000, Bytes.EMPTY));
    assertThatThrownBy(() -> DumpPayload.readLibraries(payload, 10_000)).hasMessage("ERR Failed loading library data");
  }

  @Test
  void librariesAreReadInTheirOrder() {
    var texts = List.of(Bytes.of("#!lua name=a\nreturn 1"), Bytes.of("1234"), Bytes.of("x".repeat(20_000)));
    assertThat(DumpPayload.readLibraries(DumpPayload.ofLibraries(texts), 20_000)).isEqualTo(texts);
    assertThat(DumpPayload.readLibraries(DumpPayload.ofLibraries(List.of()), 1)).isEmpty();
    assertThatThrownBy(() -> DumpPayload.readLibraries(DumpPayload.of(Bytes.of("a string")), 100))
        .hasMessage("ERR given type is not a function");
  }
}
