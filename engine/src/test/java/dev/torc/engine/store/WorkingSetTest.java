package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.database.Damage;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The laws of a {@link WorkingSet}, on a disk and a cache that are maps. */
class WorkingSetTest {
  private static final String DAMAGED = "damaged";

  private final Map<String, byte[]> disk = new HashMap<>();
  private final Map<String, byte[]> cache = new HashMap<>();
  private final StoreMeters meters = new StoreMeters();
  private final WorkingSet<String, String> values = new WorkingSet<>(new Maps(), meters, new Damage());

  @Test
  void aChangeIsSeenByTheNextReadBeforeItIsWritten() {
    disk.put("a", bytes("old"));
    change("a", "new");
    assertThat(values.gather("a").now).isEqualTo("new");
    assertThat(values.gather("a").before).isEqualTo("old");
    assertThat(values.all()).hasSize(1);
    assertThat(disk.get("a")).isEqualTo(bytes("old"));
  }

  @Test
  void afterTheCommitTheNextRunReadsTheChangeFromTheCache() {
    disk.put("a", bytes("old"));
    change("a", "new");
    commit();
    disk.clear();
    assertThat(read("a")).isEqualTo("new");
  }

  @Test
  void aFailedCommitLeavesNoTrace() {
    disk.put("a", bytes("old"));
    read("a");
    commit();
    assertThat(cache).containsKey("a");
    change("a", "new");
    values.discard();
    assertThat(values.all()).isEmpty();
    assertThat(cache).isEmpty();
    assertThat(read("a")).isEqualTo("old");
  }

  @Test
  void readingStopsAtTheMemoryBound() {
    int third = (int) WorkingSet.ENOUGH_BYTES / 3 + 1;
    for (int i = 0; i < 5; i++) {
      disk.put("k" + i, new byte[third]);
      values.gather("k" + i);
    }
    values.read(null, 1);
    assertThat(values.all()).extracting(WorkingSet.Entry::isRead).containsExactly(true, true, true, false, false);
  }

  @Test
  void theValuesOfTheFirstStepAreReadWhateverTheirSize() {
    for (int i = 0; i < 3; i++) {
      disk.put("k" + i, new byte[(int) WorkingSet.ENOUGH_BYTES]);
      values.gather("k" + i);
    }
    values.read(null, 2);
    assertThat(values.all()).extracting(WorkingSet.Entry::isRead).containsExactly(true, true, false);
  }

  @Test
  void aLargeValueIsNotCached() {
    disk.put("a", bytes("small"));
    read("a");
    commit();
    change("a", "v".repeat(HotLog.LARGEST_BYTES + 1));
    commit();
    assertThat(cache).isEmpty();
  }

  @Test
  void aBackgroundRunUpdatesTheCacheButAddsNothingToIt() {
    disk.put("asked", bytes("old"));
    read("asked");
    commit();
    values.onlyPasses(true);
    change("asked", "new");
    change("repaired", "v");
    commit();
    assertThat(cache).containsOnlyKeys("asked").containsEntry("asked", disk.get("asked"));
  }

  @Test
  void aValueThatCannotBeReadDoesNotCountAsAbsent() {
    disk.put("a", bytes(DAMAGED));
    var entry = values.gather("a");
    values.read(null, 1);
    assertThat(entry.isRead()).isTrue();
    assertThat(entry.now).isNull();
    assertThat(entry.trouble).isEqualTo("a value cannot be read: " + DAMAGED);
    assertThat(meters.failedReads.sum()).isEqualTo(1);
    values.keepHot();
    assertThat(cache).isEmpty();
  }

  private String read(String id) {
    var entry = values.gather(id);
    values.read(null, 1);
    return entry.now;
  }

  private void change(String id, String value) {
    read(id);
    values.gather(id).now = value;
  }

  private void commit() {
    for (var entry : values.all()) {
      if (entry.isChanged()) {
        disk.put(entry.id, bytes(entry.now));
        entry.onEncoded(bytes(entry.now));
      }
    }
    values.keepHot();
    values.clear();
  }

  private static byte[] bytes(String value) {
    return value.getBytes(StandardCharsets.UTF_8);
  }

  private final class Maps implements WorkingSet.Backing<String, String> {
    @Override
    public String kind() {
      return "a value";
    }

    @Override
    public int slot(String id) {
      return 0;
    }

    @Override
    public String cached(String id) {
      return cache.containsKey(id) ? decode(cache.get(id)) : null;
    }

    @Override
    public byte[] read(Tables tables, String id) {
      return disk.get(id);
    }

    @Override
    public String decode(byte[] onDisk) {
      var value = onDisk == null ? "" : new String(onDisk, StandardCharsets.UTF_8);
      if (value.equals(DAMAGED)) {
        throw new MalformedException(DAMAGED);
      }
      return value;
    }

    @Override
    public void cache(String id, byte[] onDisk) {
      if (onDisk == null) {
        cache.remove(id);
      } else {
        cache.put(id, onDisk);
      }
    }
  }
}
