package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HotLogTest {
  private static final long MEGABYTE = 1 << 20;

  /** The cache may drop any entry, but an entry that it finds is the last one that was put. */
  @ParameterizedTest
  @CsvSource({"0, 0", "10, 0", "100, 0", "1000, 0", "10000, 0", "100000, 3000", "1000000, 50000", "20000000, 80000"})
  void whatIsFoundWasPutLastAndNeverTakesMoreMemoryThanAllowed(long maxBytes, int leastFound) {
    var log = new HotLog(maxBytes);
    var last = new HashMap<String, byte[]>();
    var random = new SplittableRandom(maxBytes);
    int found = 0;
    for (int i = 0; i < 200_000; i++) {
      int kind = random.nextInt(2);
      var key = key(random.nextInt(2_000));
      var name = kind + key.bytes().text();
      switch (random.nextInt(10)) {
        case 0 -> {
          log.remove(kind, key);
          last.remove(name);
        }
        case 1, 2, 3 -> {
          var bytes = new byte[random.nextInt(random.nextInt(100) == 0 ? 20_000 : 300)];
          random.nextBytes(bytes);
          log.put(kind, key, bytes);
          last.put(name, bytes);
        }
        default -> found += isTrue(log, kind, key, last.get(name)) ? 1 : 0;
      }
    }
    assertThat(log.bytes()).isLessThanOrEqualTo(Math.max(64, maxBytes));
    assertThat(found).isGreaterThanOrEqualTo(leastFound);
  }

  @Test
  void aLargeCacheBeginsSmallAndKeepsItsEntriesWhenItGrows() {
    var log = new HotLog(256 * MEGABYTE);
    assertThat(log.bytes()).isLessThanOrEqualTo(MEGABYTE);
    var bytes = new byte[1_000];
    for (int i = 0; i < 20_000; i++) {
      log.put(i % 2, key(i), bytes);
    }
    assertThat(log.bytes()).isGreaterThan(32 * MEGABYTE);
    for (int i = 0; i < 20_000; i++) {
      assertThat(isTrue(log, i % 2, key(i), bytes)).as("entry %d", i).isTrue();
    }
  }

  /** False if the entry is not cached. */
  private static boolean isTrue(HotLog log, int kind, Key key, byte[] last) {
    var found = log.find(kind, key);
    if (found != null) {
      assertThat(last).isNotNull();
      assertThat(found.raw(found.remaining()).array()).isEqualTo(last);
    }
    return found != null;
  }

  @Test
  void fieldsWithOneNameInManyHashesDoNotEvictEachOther() {
    var log = new HotLog(MEGABYTE);
    var fields = IntStream.range(0, 1_000).mapToObj(i -> key(i).element(Bytes.of("field"))).toList();
    fields.forEach(field -> log.put(0, field, new byte[] {7}));
    assertThat(fields).allMatch(field -> log.find(0, field) != null);
  }

  @Test
  void whatIsAskedForStaysHoweverMuchPasses() {
    var log = new HotLog(MEGABYTE);
    log.put(0, key(-1), new byte[] {7});
    log.put(0, key(-2), new byte[] {8});
    for (int i = 0; i < 100_000; i++) {
      log.put(0, key(i), new byte[100]);
      if (i % 1_000 == 0) {
        assertThat(log.find(0, key(-1)).u8()).isEqualTo(7);
      }
    }
    assertThat(log.find(0, key(-2))).isNull();
  }

  @Test
  void overwritesOfTheSameLengthDisplaceNothing() {
    var log = new HotLog(MEGABYTE);
    log.put(0, key(-1), new byte[] {7});
    for (int i = 0; i < 100_000; i++) {
      log.put(0, key(i % 10), new byte[] {(byte) i, 1, 2});
    }
    assertThat(log.find(0, key(9)).u8()).isEqualTo((byte) 99_999 & 0xff);
    assertThat(log.find(0, key(-1)).u8()).isEqualTo(7);
  }

  @Test
  void entriesThatFillTwoThirdsOfItStayWhileTheyAreRead() {
    var log = new HotLog(8 * MEGABYTE);
    int count = 5_000;
    IntStream.range(0, count).forEach(i -> log.put(0, key(i), new byte[1_000]));
    var random = new SplittableRandom(1);
    assertThat(random.ints(50_000, 0, count)).allMatch(i -> log.find(0, key(i)) != null);
  }

  @Test
  void mostOfItIsOfUse() {
    var log = new HotLog(8 * MEGABYTE);
    for (int i = 0; i < 100_000; i++) {
      log.put(0, key(i), new byte[200]);
    }
    long kept = 0;
    for (int i = 0; i < 100_000; i++) {
      kept += log.find(0, key(i)) == null ? 0 : 200;
    }
    assertThat(kept).isGreaterThan(5 * MEGABYTE);
  }

  @Test
  void aSlotIsForgottenAndNoOther() {
    var log = new HotLog(MEGABYTE);
    var earlier = new byte[21];
    Arrays.fill(earlier, (byte) -1);
    for (int i = 1_000; i < 50_000; i++) {
      log.put(i % 2, key(i), earlier);
    }
    for (int i = 0; i < 1_000; i++) {
      log.put(i % 2, key(i), new byte[10]);
    }
    int slot = key(5).slot();
    log.removeSlot(slot);
    for (int i = 0; i < 1_000; i++) {
      assertThat(log.find(i % 2, key(i)) == null).isEqualTo(key(i).slot() == slot);
    }
    log.clear();
    for (int i = 0; i < 1_000; i++) {
      assertThat(log.find(i % 2, key(i))).isNull();
    }
  }

  private static Key key(int number) {
    var bytes = new byte[1 + Math.floorMod(number, 40)];
    Arrays.fill(bytes, (byte) '.');
    return Key.of(Bytes.of(number + Bytes.of(bytes).text()));
  }
}
