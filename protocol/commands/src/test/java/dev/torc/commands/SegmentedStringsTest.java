package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.algorithm.StringSegments;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentedStringsTest {
  private static final KeyName KEY = new KeyName(0, Bytes.of("a"));
  private static final int LARGE = 10 << 20;
  private static final Pattern PLACE = Pattern.compile("\\$(.)");

  /** {@code k} is a key, {@code v} a value, {@code o} an offset in bytes, {@code b} one in bits, {@code i} an index. */
  private static final List<String> FORMS = List.of("""
      APPEND $k $v; APPEND $k $v; SETRANGE $k $o $v; SETRANGE $k $o $v; SETBIT $k $b 1; SETBIT $k $b 0; GETBIT $k $b; \
      BITFIELD $k SET i13 $b $i GET u40 $b OVERFLOW FAIL INCRBY u3 $b $o; BITFIELD_RO $k GET i64 $b; GET $k; \
      GETRANGE $k $i $i; STRLEN $k; MGET $k $k; BITCOUNT $k $i $i; BITPOS $k 0; BITOP XOR $k $k $k; LCS $k $k; \
      SET $k $v; SET $k $v KEEPTTL GET; SETNX $k $v; GETDEL $k; GETEX $k PX 9; PEXPIRE $k 7; PERSIST $k; PTTL $k; \
      TYPE $k; RENAME $k $k; COPY $k $k REPLACE; DUMP $k; INCR $k; PFADD $k $v; LPUSH $k $v; HGET $k f; SORT $k; \
      BITPOS $k 1 $i; BITPOS $k 0 $b $b BIT; BITCOUNT $k; BITOP AND $k $k $k; BITFIELD $k SET i64 $b 0; \
      BITOP NOT $k $k; DEL $k; SCAN 0 TYPE string; DIGEST $k; SET $k $v IFNE $v""".split("; "));

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final Model model = new Model(keyspace, new CommandLimits(2 * LARGE, 8L * LARGE));

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 8})
  void eachCommandAnswersAsForAWholeString(int segmentBytes) {
    var random = new SplittableRandom(segmentBytes);
    var whole = new Model();
    model.segmentation = new Segmentation(segmentBytes, segmentBytes, Long.MAX_VALUE);
    int withSegments = 0;
    for (int i = 0; i < 5_000; i++) {
      var line = PLACE.matcher(FORMS.get(random.nextInt(FORMS.size()))).replaceAll(it -> word(it.group(1), random));
      model.nowMillis++;
      whole.nowMillis++;
      assertThat(model.execute(line)).as(line).isEqualTo(whole.execute(line));
      assertThat(model.events()).as(line).isEqualTo(whole.events());
      withSegments += hasSegments() ? 1 : 0;
      if (hasSegments()) {
        assertThat(storedZeros()).as(line).isZero();
      }
    }
    assertThat(withSegments).isGreaterThan(500);
  }

  private static String word(String place, SplittableRandom random) {
    return switch (place) {
      case "k" -> random.nextBoolean() ? "a" : "b";
      case "v" -> Long.toString(random.nextLong(1L << random.nextInt(1, 60)));
      case "o" -> Integer.toString(random.nextInt(40));
      case "b" -> Integer.toString(random.nextInt(400));
      default -> Integer.toString(random.nextInt(-50, 50));
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"SETBIT a 999999 1", "SETRANGE a 1023 xy", "APPEND a x", "BITFIELD a INCRBY u8 8190 1",
      "EXPIRE a 60"})
  void aChangeWritesAtMostTwoSegments(String line) {
    model.segmentation = Segmentation.USUAL;
    model.execute("SETRANGE a " + LARGE + " x");
    long before = keyspace.writtenBytes();
    model.execute(line);
    assertThat(keyspace.writtenBytes() - before).isBetween(0L, 3_000L);
    assertThat(hasSegments()).isTrue();
  }

  @Test
  void onlyALargeStringThatIsChangedInPlaceGetsSegments() {
    model.segmentation = Segmentation.USUAL;
    model.execute("SETRANGE a 32767 x");
    assertThat(hasSegments()).isFalse();
    model.execute("SET a " + "x".repeat(100_000));
    model.execute("EXPIRE a 60");
    assertThat(hasSegments()).isFalse();
    model.execute("APPEND a x");
    assertThat(hasSegments()).isTrue();
    assertThat(model.ask("TTL a")).isEqualTo("60");
  }

  @Test
  void aStringStaysWholeIfItsSegmentsWouldExceedTheBatch() {
    model.segmentation = Segmentation.USUAL.within(100_001);
    assertThat(model.ask("SETRANGE a 1 " + "x".repeat(100_000))).isEqualTo("100001");
    assertThat(hasSegments()).isFalse();
  }

  @Test
  void segmentsOfDifferentStatesAreNoValue() {
    model.segmentation = new Segmentation(2, 2, Long.MAX_VALUE);
    model.execute("APPEND a 112233");
    keyspace.putElement(KEY, KeyElement.item(StringSegments.name(0), Bytes.of("22")));
    keyspace.putElement(KEY, KeyElement.item(StringSegments.name(1), Bytes.of("11")));
    assertThat(model.ask("GET a")).startsWith("-TRYAGAIN");
    keyspace.removeElement(KEY, StringSegments.name(2));
    assertThat(model.ask("GETRANGE a 4 5")).startsWith("-TRYAGAIN");
  }

  @Test
  void aSegmentThatAReplicaLacksIsNoGap() {
    model.segmentation = new Segmentation(2, 2, Long.MAX_VALUE);
    model.execute("SETRANGE a 8 1122");
    assertThat(model.ask("GETBIT a 2")).isEqualTo("0");
    keyspace.removeElement(KEY, StringSegments.name(4));
    assertThat(Stream.of("GETRANGE a 8 9", "GET a", "BITCOUNT a", "BITPOS a 1").map(model::ask))
        .allMatch(reply -> reply.startsWith("-TRYAGAIN"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SETBIT a 70000000 1", "SETRANGE a 8750000 x", "BITFIELD a SET u8 70000000 1", "COPY far a",
      "RENAME far a", "BITOP OR a far far", "BITOP AND a far dense", "SETBIT a 5 1; SETBIT a 70000000 0",
      "BITOP NOT ones far; BITOP NOT a ones", "COPY far a; SETBIT a 9 1; SETBIT a 9 0", "RESTORE a 0 DUMP"})
  void aSegmentOfZerosTakesNoSpace(String lines) {
    model.segmentation = Segmentation.USUAL;
    model.execute("SETBIT far 70000000 1");
    model.execute("BITOP NOT dense far");
    model.execute("SETBIT dense 70000000 1");
    var dump = ((RespValue.Bulk) model.execute("DUMP far")).bytes();
    for (var line : lines.split("; ", -1)) {
      model.execute(Stream.of(line.split(" ", -1)).map(word -> word.equals("DUMP") ? dump : Bytes.of(word)).toList());
    }
    assertThat(keyspace.count(KEY)).as("the head and one segment").isEqualTo(2);
    assertThat(model.ask("STRLEN a")).isEqualTo("8750001");
  }

  private StringSegments head() {
    return StringSegments.decode(keyspace.element(KEY, StringSegments.HEAD).orElseThrow().value());
  }

  private int storedZeros() {
    return (int) keyspace.elements(KEY, 0, 1_000).items().stream().map(KeyElement::value)
        .filter(it -> it.equals(Bytes.of(new byte[it.size()]))).count();
  }

  private boolean hasSegments() {
    return keyspace.root(KEY).filter(it -> it.type() == ValueType.SEGMENTS).isPresent();
  }
}
