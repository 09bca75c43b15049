package dev.torc.protocol.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload.Content;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms of Redis 8.10, Redis 8.12 and Valkey 9.2. No server has written these bytes: they follow descriptions. */
class LaterFormsTest {
  private static final int MAX_BYTES = 40;
  private static final DumpedPart.Head HEAD = new DumpedPart.Head(0, Bytes.of("k"), 0);
  /** Listpacks of a and b; of the id 5, x and y; of a and b that never expire; and of b that expires at 9. */
  private static final String NAMES = "0d 0d0000000200 816102 816202 ff";
  private static final String VALUES = "0f 0f0000000300 0501 817802 817902 ff";
  private static final String LASTING = "11 110000000400 816102 0001 816202 0001 ff";
  private static final String EXPIRING = "11 110000000400 816202 0901 816102 0001 ff";
  private static final String TEMPLATE = "f2 05 02 0161 0162";
  private static final String TIME = "0900000000000000";
  /** The string z with the value 1. */
  private static final String LAST_KEY = "00 017a 0131";
  private static final String MEMBERS_EXPIRE = "members of the set expire. Torc has no expiries of members";

  private final List<String> found = new ArrayList<>();
  private final KeySink sink = new KeySink() {
    @Override
    public void onPart(DumpedPart part) {
      found.add(part.head().name().text() + " " + text(part.content()));
    }

    @Override
    public void onUnfit(DumpedPart.Head head, String why) {
      found.add(head.name().text() + " " + why);
    }
  };

  private static String text(Content content) {
    return switch (content) {
      case Content.Value it -> it.bytes().text();
      case Content.Elements it -> it.type().word() + it.elements().stream()
          .map(element -> " " + element.name().text() + element.value().text()).collect(Collectors.joining());
      default -> content.getClass().getSimpleName();
    };
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  private static Bytes payload(String hex, int version) {
    return DumpPayloadTest.sealed(bytes(hex), version);
  }

  /** The checksum 0 is not compared. */
  private void readFile(String header, String records) {
    var file = bytes(HexFormat.of().formatHex(Bytes.of(header).array()) + records + "ff" + "00".repeat(8));
    new RdbFile(new ByteArrayInputStream(file)::read, MAX_BYTES, sink).read();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1e 016b" + VALUES, "20 016b 05 0178 0179", "1d 016b 00" + NAMES + VALUES,
      "1f 016b 01 02 0161 0162 0178 0179"})
  void aHashOfAFileGetsTheNamesOfItsTemplate(String key) {
    readFile("REDIS0015", "f2 04 01 0163" + TEMPLATE + key + LAST_KEY);
    assertThat(found).containsExactly("k hash ax by", "z 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1d 00" + NAMES + VALUES, "1d 01 02 0161 0162" + VALUES, "1f 00" + NAMES + "0178 0179",
      "1f 01 02 0161 0162 0178 0179", "f1 1f 01 02 0161 0162 0178 0179"})
  void aHashOfAPayloadBringsItsNames(String body) {
    assertThat(text(DumpPayload.read(payload(body, 17), MAX_BYTES))).isEqualTo("hash ax by");
    assertThat(RdbFile.readPayload(HEAD, payload(body, 17), MAX_BYTES, sink)).isTrue();
    assertThat(found).containsExactly("k hash ax by");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1e" + VALUES, "20 05 0178 0179", "1d 02" + NAMES + VALUES, "1d 01 01 0161" + VALUES,
      "1f 01 00", "1f 01 02 0161 0161 0178 0179", "1f 01 02 0161 0162 0178", "22" + TIME + VALUES})
  void aPayloadWhoseNamesAndValuesDoNotMatchIsMalformed(String body) {
    assertThat(DumpPayload.read(payload(body, 17), MAX_BYTES)).isEqualTo(new Content.Malformed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"20 016b 06 0178 0179", TEMPLATE, "f2 06 00"})
  void anUnknownRepeatedOrEmptyTemplateIsDamage(String records) {
    assertThatThrownBy(() -> readFile("REDIS0015", TEMPLATE + records)).hasMessageStartingWith("is damaged at byte");
  }

  @Test
  void aNameThatIsTooLongCostsOnlyTheKeysOfItsTemplate() {
    readFile("REDIS0015", "f2 05 02 0161 29" + "62".repeat(41) + LAST_KEY + "20 016b 05 0178 0179 1e 016c" + VALUES
        + LAST_KEY);
    var why = RdbFile.tooLong(41, MAX_BYTES);
    assertThat(found).containsExactly("z 1", "k " + why, "l " + why, "z 1");
  }

  @Test
  void theTemplatesOfAFileTakeBoundedMemory() {
    var start = bytes(HexFormat.of().formatHex(Bytes.of("REDIS0015").array()) + "f2 05 807fffffff");
    var file = new ByteArrayInputStream(Arrays.copyOf(start, 3 << 20));
    assertThatThrownBy(() -> new RdbFile(file::read, MAX_BYTES, sink).read())
        .hasMessageContainingAll("templates", "" + HashTemplates.MAX_BYTES, "--scan");
  }

  @Test
  void aKeyThatIsNeverEvictedKeepsItsValueAndItsExpiry() {
    var heads = new ArrayList<DumpedPart.Head>();
    var file = bytes("524544495330303137 fc" + TIME + "f1" + LAST_KEY + "ff" + "00".repeat(8));
    new RdbFile(new ByteArrayInputStream(file)::read, MAX_BYTES, new KeySink() {
      @Override
      public void onPart(DumpedPart part) {
        heads.add(part.head());
      }

      @Override
      public void onUnfit(DumpedPart.Head head, String why) {
        throw new AssertionError(why);
      }
    }).read();
    assertThat(heads).containsExactly(new DumpedPart.Head(0, Bytes.of("z"), 9));
  }

  @ParameterizedTest
  @CsvSource({"22, " + TIME + LASTING, "23, " + TIME + "02 00 0161 00 0162"})
  void aSetWhoseMembersNoLongerExpireIsRead(String form, String value) {
    readFile("REDIS0017", form + "016b" + value + LAST_KEY);
    assertThat(found).containsExactly("k set a b", "z 1");
    assertThat(text(DumpPayload.read(payload(form + value, 17), MAX_BYTES))).isEqualTo("set a b");
  }

  @ParameterizedTest
  @CsvSource({"REDIS0017, 17, 22, " + TIME + EXPIRING + ", " + MEMBERS_EXPIRE,
      "REDIS0017, 17, 23, " + TIME + "02 00 0161 01 0162, " + MEMBERS_EXPIRE,
      "REDIS0017, 17, 21, 4100 03 010203, Torc lacks the type bitmap",
      "REDIS0017, 17, 24, 81 0006000000000000, Torc lacks the type gcra",
      "VALKEY081, 81, 17, 02 0170 01 0161 0178 0171 02 0161 0178 0162 0179, Torc lacks the type path hash"})
  void aKeyThatTorcCannotHoldIsNamedAndTheNextOneIsRead(String header, int version, String form, String value,
      String why) {
    readFile(header, form + "016b" + value + LAST_KEY);
    assertThat(RdbFile.readPayload(HEAD, payload(form + value, version), MAX_BYTES, sink)).isTrue();
    assertThat(found).containsExactly("k " + why, "z 1", "k " + why);
    assertThat(DumpPayload.read(payload(form + value, version), MAX_BYTES)).isEqualTo(new Content.OtherType());
  }

  @Test
  void aLaterFormOfValkeyIsNotReadAsThatOfRedis() {
    var value = TIME + "01 00 0161 0178";
    assertThat(text(DumpPayload.read(payload("18" + value, 12), MAX_BYTES))).isEqualTo("hash ax");
    assertThat(DumpPayload.read(payload("18" + value, 82), MAX_BYTES)).isEqualTo(new Content.OtherType());
    assertThat(RdbFile.readPayload(HEAD, payload("18" + value, 82), MAX_BYTES, sink)).isFalse();
    assertThatThrownBy(() -> readFile("VALKEY082", "18 016b" + value)).hasMessageContaining("unknown kind 24");
    assertThatThrownBy(() -> readFile("VALKEY081", TEMPLATE)).hasMessageContaining("unknown kind 242");
    assertThat(found).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {17, 81, 65_535})
  void aPayloadOfAnyVersionIsJudgedByItsChecksumAndItsType(int version) {
    assertThat(DumpPayload.read(payload("00 0178", version), MAX_BYTES)).isEqualTo(new Content.Value(Bytes.of("x")));
    assertThat(DumpPayload.readLibraries(payload("f5 0178", version), MAX_BYTES)).containsExactly(Bytes.of("x"));
    assertThat(DumpPayload.read(payload("63 0178", version), MAX_BYTES)).isEqualTo(new Content.OtherType());
    var changed = payload("00 0178", version).array().clone();
    changed[2]++;
    assertThat(RdbFile.readPayload(HEAD, Bytes.of(changed), MAX_BYTES, sink)).isFalse();
    assertThat(found).isEmpty();
  }

  @Test
  void onlyAnOmittedChecksumIsFilledIn() {
    var omitted = Bytes.of(bytes("00 0178 0f00" + "00".repeat(8)));
    var wrong = Bytes.of(bytes("00 0178 0f00" + "01".repeat(8)));
    assertThat(DumpPayload.read(omitted, MAX_BYTES)).isEqualTo(new Content.Damaged());
    assertThat(DumpPayload.withChecksum(omitted)).isEqualTo(payload("00 0178", 15));
    assertThat(DumpPayload.withChecksum(wrong)).isEqualTo(wrong);
    assertThat(DumpPayload.withChecksum(Bytes.EMPTY)).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void aChangedPayloadIsRefusedOrHasNoMemberThatExpires() {
    var bodies = List.of("1d 00" + NAMES + VALUES, "1f 01 02 0161 0162 0178 0179", "22" + TIME + LASTING,
        "23" + TIME + "02 00 0161 00 0162");
    var random = new Random(7);
    for (int round = 0; round < 20_000; round++) {
      var body = bytes(bodies.get(round % bodies.size()));
      body[random.nextInt(body.length)] = (byte) random.nextInt(random.nextBoolean() ? 40 : 256);
      var payload = DumpPayloadTest.sealed(body, 17);
      RdbFile.readPayload(HEAD, payload, MAX_BYTES, sink);
      if (DumpPayload.read(payload, MAX_BYTES) instanceof Content.Elements it && it.type() == ValueType.SET) {
        assertThat(it.elements()).allMatch(member -> member.expiresAtMillis() == 0);
      }
    }
  }
}
