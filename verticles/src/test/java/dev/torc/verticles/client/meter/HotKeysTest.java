package dev.torc.verticles.client.meter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.torc.protocol.Bytes;
import dev.torc.verticles.client.meter.HotKeys.HotKey;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HotKeysTest {
  private static final long NOW = 1_000_000;

  private final HotKeys keys = new HotKeys();
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void aHotKeyIsFoundAmongManyMoreKeysThanThereAreCounters() {
    for (int i = 0; i < 20_000; i++) {
      keys.add(0, Bytes.of(i % 10 == 0 ? "hot" : "key" + random.nextInt(1_000_000)), NOW + i / 4);
    }
    var hottest = keys.hottest(NOW + 5_000);
    assertThat(hottest).extracting(key -> key.name().text()).containsExactly("hot");
    assertThat(hottest.getFirst().share()).isCloseTo(0.1, within(0.02));
    assertThat(hottest.getFirst().requestsPerSecond()).isCloseTo(400.0 * HotKeys.ONE_IN, within(80.0 * HotKeys.ONE_IN));
  }

  @Test
  void keysThatAreUsedAlikeAreNotHot() {
    for (int i = 0; i < 20_000; i++) {
      keys.add(0, Bytes.of("key" + random.nextInt(10_000)), NOW);
    }
    assertThat(keys.hottest(NOW)).isEmpty();
  }

  @Test
  void theHottestKeyComesFirst() {
    for (int i = 0; i < 100; i++) {
      keys.add(0, Bytes.of(i % 4 == 0 ? "warm" : "hot"), NOW);
    }
    assertThat(keys.hottest(NOW)).extracting(key -> key.name().text()).containsExactly("hot", "warm");
  }

  @Test
  void aKeyThatIsNotUsedAnyMoreIsForgotten() {
    add(10, "old", NOW);
    add(10, "new", NOW + HotKeys.WINDOW_MILLIS);
    assertThat(keys.hottest(NOW + HotKeys.WINDOW_MILLIS)).hasSize(2);
    assertThat(keys.hottest(NOW + 2 * HotKeys.WINDOW_MILLIS)).extracting(key -> key.name().text())
        .containsExactly("new");
    assertThat(keys.hottest(NOW + 9 * HotKeys.WINDOW_MILLIS)).isEmpty();
  }

  @Test
  void keysOfOneNameInTwoDatabasesAreTwo() {
    keys.add(0, Bytes.of("a"), NOW);
    keys.add(1, Bytes.of("a"), NOW);
    keys.add(0, Bytes.of("a"), NOW);
    keys.add(1, Bytes.of("a"), NOW);
    assertThat(keys.hottest(NOW)).extracting(HotKey::database).containsExactly(0, 1);
  }

  @Test
  void ofALongKeyOnlyTheBeginningIsKept() {
    add(2, "k".repeat(1_000_000), NOW);
    add(2, "k".repeat(HotKeys.LONGEST_BYTES), NOW);
    assertThat(keys.hottest(NOW)).extracting(HotKey::isCut).containsExactlyInAnyOrder(true, false);
    assertThat(keys.hottest(NOW)).allMatch(key -> key.name().size() == HotKeys.LONGEST_BYTES);
  }

  @Test
  void aTallyMarksTheBeginningOfALongKey() {
    var tally = keys.beginTally(NOW, 1_000, _ -> true);
    var beginning = "k".repeat(HotKeys.LONGEST_BYTES);
    add(2, beginning + "ey", NOW);
    add(1, beginning, NOW);
    assertThat(tally.busiest(9)).extracting(it -> it.getKey().text()).containsExactly(beginning + "...", beginning);
  }

  private void add(int times, String key, long millis) {
    for (int i = 0; i < times; i++) {
      keys.add(0, Bytes.of(key), millis);
    }
  }
}
