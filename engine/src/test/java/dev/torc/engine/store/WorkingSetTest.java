package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.database.Damage;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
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
    assertThat(get("a").now).isEqualTo("new");
    assertThat(get("a").before).isEqualTo("old");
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
  void eachValueCountsAgainstTheRoomAlsoIfOnlyItsOutlineIsKept() {
    int third = (int) WorkingSet.ENOUGH_BYTES / 3 + 1;
    for (int i = 0; i < 3; i++) {
      assertThat(values.hasRoom()).isTrue();
      disk.put("k" + i, new byte[third]);
      assertThat(values.heldBytes(values.get("k" + i, WorkingSet.ANY_OUTLINE, null))).isZero();
    }
    assertThat(values.hasRoom()).isFalse();
  }

  @Test
  void withoutRoomSmallValuesBecomeOutlinesToo() {
    disk.put("first", new byte[1_000]);
    disk.put("large", new byte[(int) WorkingSet.ENOUGH_BYTES]);
    disk.put("last", new byte[1_000]);

    var held = Stream.of("first", "large", "last")
        .map(id -> values.heldBytes(values.get(id, WorkingSet.ANY_OUTLINE, null)));

    assertThat(held).containsExactly(1_000L, 0L, 0L);
  }

  @Test
  void aCallerForWhichTheOutlineIsNotEnoughGetsTheValue() {
    var large = "v".repeat(100_000);
    disk.put("a", bytes(large));
    values.get("a", WorkingSet.ANY_OUTLINE, null);

    assertThat(read("a")).isEqualTo(large);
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
    var entry = get("a");
    assertThat(entry.now).isNull();
    assertThat(entry.trouble).isEqualTo("a value cannot be read: " + DAMAGED);
    assertThat(meters.failedReads.sum()).isEqualTo(1);
    values.keepHot();
    assertThat(cache).isEmpty();
  }

  private WorkingSet.Entry<String, String> get(String id) {
    return values.get(id, WorkingSet.NO_OUTLINE, null);
  }

  private String read(String id) {
    return get(id).now;
  }

  private void change(String id, String value) {
    get(id).now = value;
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
    public Key key(String id) {
      return Key.of(Bytes.of(id));
    }

    @Override
    public StoredRecord record(String value) {
      return StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.of(Bytes.of(value)));
    }

    /** The outline is the empty value. */
    @Override
    public String with(String value, StoredRecord other) {
      return "";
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
