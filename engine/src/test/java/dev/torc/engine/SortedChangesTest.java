package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.restore.KeyCopies;
import dev.torc.engine.table.DiskKey;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedChangesTest {
  @TempDir
  private Path directory;

  private static StoredRecord write(long actor, long millis, Content content) {
    return StoredRecord.EMPTY.replacedBy(content, VersionVector.EMPTY, new Dot(actor, Hlc.atMillis(millis)));
  }

  /** Keys of one position differ only in their bytes, which may be zeros or the beginning of another key. */
  @Test
  void keysKeepTheirOrderOnDiskAndTheirOwnChanges() {
    var keys = Stream.of(new byte[] {0, -1}, new byte[] {1}, new byte[] {}, new byte[] {0, 0}, new byte[] {0},
        new byte[] {-1}, new byte[] {0, 0, 0}).map(it -> new Key(Bytes.of(it), 0, 0, 0)).toList();
    var passed = new ArrayList<Key>();
    try (var changes = new SortedChanges(directory.resolve("changes"))) {
      keys.forEach(key -> changes.add(key, write(7, 256, Content.of(key.bytes())), 256));
      try (var cursor = changes.new Cursor()) {
        while (cursor.key() != null) {
          var copies = new KeyCopies();
          passed.add(DiskKey.parse(cursor.key(), 0));
          cursor.replay(passed.getLast(), copies);
          assertThat(copies.record()).isEqualTo(write(7, 256, Content.of(passed.getLast().bytes())));
        }
      }
    }
    assertThat(passed)
        .isEqualTo(keys.stream().sorted(Comparator.comparing(DiskKey::of, Arrays::compareUnsigned)).toList());
  }

  @Test
  void aChangeCountsOnceAndIsReplayedInTheOrderOfTime() {
    var key = Key.of(Bytes.of("k"));
    var element = new Element(Bytes.of("id"), write(8, 300, Content.of(Bytes.EMPTY)));
    try (var changes = new SortedChanges(directory.resolve("changes"))) {
      for (int replica = 0; replica < 3; replica++) {
        changes.add(key, write(8, 300, Content.of(Bytes.of("later"))).withElements(List.of(element)), 300);
        changes.add(key, write(7, 10, Content.of(Bytes.of("expires"), 20)), 10);
      }
      var copies = new KeyCopies();
      changes.replay(key, copies);

      assertThat(changes.count()).isEqualTo(2);
      assertThat(copies.record().siblings()).map(it -> it.content().isTombstone()).containsExactly(true, false);
    }
  }
}
