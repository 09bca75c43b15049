package dev.torc.protocol.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload.Content.Elements;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The payloads are those of redis-server 7.0.15. */
class DumpedCollectionTest {
  private static final int LIMIT = 1 << 20;
  private static final DumpPayload.Content MALFORMED = new DumpPayload.Content.Malformed();
  private static final byte[] ZIPLIST = {33, 0, 0, 0, 27, 0, 0, 0, 6, 0, 0, 1, 'a', 3, (byte) 0xf2, 2, (byte) 0xfe, -7,
      3,
      (byte) 0xc0, 0, 1, 4, (byte) 0xf0, 0, 0, -1, 5, 0x40, 2, 'b', 'c', (byte) 0xff};
  private static final byte[] LISTPACK = HexFormat.of().parseHex("130000000400816602817602816e02dffb02ff");
  private static final byte[] INTSET = HexFormat.of().parseHex("0200000003000000feff0100b80b");

  private static DumpPayload.Content read(String hex) {
    return DumpPayload.read(Bytes.of(HexFormat.of().parseHex(hex)), LIMIT);
  }

  private static DumpPayload.Content read(byte[] body) {
    return DumpPayload.read(DumpPayloadTest.sealed(body, 10), LIMIT);
  }

  private static Elements list(String... items) {
    return new Elements(ValueType.LIST,
        Stream.of(items).map(item -> new DumpedElement(Bytes.EMPTY, Bytes.of(item))).toList());
  }

  private static Elements set(String... members) {
    return new Elements(ValueType.SET,
        Stream.of(members).map(member -> new DumpedElement(Bytes.of(member), Bytes.EMPTY)).toList());
  }

  private static DumpedElement field(String name, String value, long expiresAtMillis) {
    return new DumpedElement(Bytes.of(name), Bytes.of(value), expiresAtMillis);
  }

  private static DumpedElement member(String name, double score) {
    return new DumpedElement(Bytes.of(name), StoredScore.of(score));
  }

  private static final Elements HASH = new Elements(ValueType.HASH, List.of(field("f", "v", 0), field("n", "-5", 0)));

  @Test
  void smallCollectionsOfRedisAreRead() {
    assertThat(
        read("120102c32d406d1e6d00000007008161020101ded402f2a0860104f3c0ab76ff05f400f2052a01201d0309e04678e03c0001"
            + "48ff0a005bd0f03c6b8f7c27"))
        .isEqualTo(list("a", "1", "-300", "100000", "-9000000", "5000000000", "x".repeat(70)));
    assertThat(read("0b0e0200000003000000feff0100b80b0a006f5b0f634c3db819")).isEqualTo(set("-2", "1", "3000"));
    assertThat(read("0b180800000002000000000efad5feffffff01000000000000000a009c139e07ea35a37e"))
        .isEqualTo(set("-5000000000", "1"));
    assertThat(read("1013130000000400816602817602816e02dffb02ff0a00d2924cc27918e20f")).isEqualTo(HASH);
    assertThat(read("1124240000000800816302842d696e6605816102010181620283322e3504816402f1881303ff0a002c292ab0f90dd48e"))
        .isEqualTo(new Elements(ValueType.SORTED_SET, List.of(member("c", Double.NEGATIVE_INFINITY), member("a", 1),
            member("b", 2.5), member("d", 5000))));
  }

  @Test
  void largeCollectionsAreDumpedAsRedisDumpsThem() {
    var hash = "0402016ec0fb016601760a001eb7ce69cfee4b96";
    var set = "02020161c0010a00ce387e029ce13e72";
    var sortedSet = "0503016200000000000004400161000000000000f03f0163000000000000f0ff0a009a24ca8fdcb1d08c";
    for (var payload : List.of(hash, set, sortedSet)) {
      assertThat(HexFormat.of().formatHex(DumpPayload.of((Elements) read(payload)).array())).isEqualTo(payload);
    }
    assertThat(read(set)).isEqualTo(set("a", "1"));
  }

  @Test
  void aDumpOfAnyTypeComesBack() {
    var fields = new Elements(ValueType.HASH,
        List.of(field("a", "1", 0), field("b", "2", 5_000_000_000_000L), field("c", "3", 4_000_000_000_000L)));
    for (var content : List.of(list("a", "a", "-1"), set("a", "2"), HASH, fields,
        new Elements(ValueType.SORTED_SET, List.of(member("a", -0.5), member("b", Double.POSITIVE_INFINITY))))) {
      assertThat(DumpPayload.read(DumpPayload.of(content), LIMIT)).isEqualTo(content);
    }
  }

  /** Older versions pack small collections into a ziplist. */
  @Test
  void aZiplistIsRead() {
    assertThat(read(string(10, ZIPLIST))).isEqualTo(list("a", "1", "-7", "256", "-65536", "bc"));
  }

  /**
   * An entry has 5 bytes before its text. Redis writes a leading zero in two of these lengths, and Valkey 9 does not.
   */
  @ParameterizedTest
  @CsvSource({"16382,7ffe", "16383,00ffff", "16383,7fff", "16384,018080", "2097150,7ffffe", "2097151,00ffffff",
      "2097151,7fffff", "2097152,01808080"})
  void noItemIsLostBehindAnEntryOfAnyLength(int length, String backLength) {
    var text = "x".repeat(length - 5);
    var entries = new RdbWriter(length).u8(0xf0).little(text.length(), 4);
    text.chars().forEach(entries::u8);
    var after = HexFormat.of().parseHex(backLength + "816202ff");
    var listpack = ByteBuffer.allocate(6 + length + after.length).order(ByteOrder.LITTLE_ENDIAN);
    listpack.putInt(listpack.capacity()).putShort((short) 2).put(entries.toBytes()).put(after);
    var body = new RdbWriter(length).u8(18).size(1).size(2).text(Bytes.of(listpack.array())).toBytes();
    assertThat(DumpPayload.read(DumpPayloadTest.sealed(body, 10), 4 * LIMIT)).isEqualTo(list(text, "b"));
  }

  @Test
  void aHeaderThatContradictsItsEntriesIsMalformed() {
    assertHeaderIsChecked(10, ZIPLIST, 11);
    assertHeaderIsChecked(16, LISTPACK, 6);
    assertHeaderIsChecked(11, INTSET, 8);
  }

  private static void assertHeaderIsChecked(int form, byte[] packed, int headerBytes) {
    assertThat(read(string(form, packed))).isInstanceOf(Elements.class);
    for (int at = 0; at < headerBytes; at++) {
      for (int by : new int[] {-1, 1}) {
        var changed = packed.clone();
        changed[at] += (byte) by;
        assertThat(read(string(form, changed))).as("form %d, byte %d", form, at).isEqualTo(MALFORMED);
      }
    }
  }

  @Test
  void aWrongBackLengthIsMalformed() {
    var changed = LISTPACK.clone();
    changed[8]++;
    assertThat(read(string(16, changed))).isEqualTo(MALFORMED);
  }

  @Test
  void aListpackThatDoesNotStateItsCountIsRead() {
    var uncounted = LISTPACK.clone();
    uncounted[4] = -1;
    uncounted[5] = -1;
    assertThat(read(string(16, uncounted))).isEqualTo(HASH);
  }

  @Test
  void bytesBehindTheEndAreMalformed() {
    assertThat(read(string(10, longer(ZIPLIST)))).isEqualTo(MALFORMED);
    assertThat(read(string(16, longer(LISTPACK)))).isEqualTo(MALFORMED);
    assertThat(read(string(11, longer(INTSET)))).isEqualTo(MALFORMED);
    assertThat(read(longer(string(16, LISTPACK)))).isEqualTo(MALFORMED);
    assertThat(read(new byte[] {2, 1, 1, 'a', 1, 'b'})).isEqualTo(MALFORMED);
    assertThat(read(new byte[] {0, 1, 'a', 'b'})).isEqualTo(MALFORMED);
  }

  private static byte[] longer(byte[] bytes) {
    return Arrays.copyOf(bytes, bytes.length + 1);
  }

  @Test
  void decodingEndsWithTheFirstStringForWhichThereIsNoMemory() {
    var payload = DumpPayloadTest.sealed(string(10, ZIPLIST), 10);
    var asked = new ArrayList<Long>();
    assertThat(DumpPayload.read(payload, LIMIT, asked::add)).isInstanceOf(Elements.class);
    assertThat(asked).as("the ziplist and its six items").hasSize(7).allMatch(bytes -> bytes > 40);
    asked.clear();
    assertThat(DumpPayload.read(payload, LIMIT, bytes -> asked.add(bytes) && asked.size() < 3))
        .isEqualTo(new DumpPayload.Content.TooLong());
    assertThat(asked).hasSize(3);
  }

  @Test
  void aRepeatedMemberOrAnEmptyCollectionIsMalformed() {
    assertThat(read(new byte[] {2, 2, 1, 'a', 1, 'a'})).isEqualTo(new DumpPayload.Content.Malformed());
    assertThat(read(new byte[] {2, 0})).isEqualTo(new DumpPayload.Content.Malformed());
    assertThat(read(new byte[] {2, 3, 1, 'a'})).isEqualTo(new DumpPayload.Content.Malformed());
  }

  @Test
  void aBodyOfAnythingIsReadOrRefused() {
    var random = new Random(5);
    for (int round = 0; round < 100_000; round++) {
      var packed = new byte[random.nextInt(30)];
      random.nextBytes(packed);
      int form = 1 + random.nextInt(36);
      assertThat(read(random.nextBoolean() ? string(form, packed) : packed)).isNotNull();
    }
  }

  private static byte[] string(int form, byte[] value) {
    var body = new byte[value.length + 2];
    body[0] = (byte) form;
    body[1] = (byte) value.length;
    System.arraycopy(value, 0, body, 2, value.length);
    return body;
  }
}
