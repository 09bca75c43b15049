package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.NOW;
import static dev.torc.engine.Scratch.foreign;
import static dev.torc.engine.Scratch.one;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hints in a database that was set aside. */
@Tag("system")
class SalvagedHintsTest {
  private static final long HINTS = 3_000L;
  private static final NodeId OWNER = new NodeId(4_711);
  private static final NodeId OTHER = new NodeId(4_712);

  @TempDir
  private Path directory;

  /** The only copy of a write at level ANY may be a hint. */
  @Test
  void allAreTakenOverThoughWhatWasKnownOfThemIsDamaged() throws Exception {
    keep();
    Rot.damageFirst(directory, Table.META);
    assertThat(takenOver()).containsExactly(HINTS, 1L);
  }

  @Test
  void thoseThatCanBeReadAreTakenOverThoughWhatWasKnownOfThemIsDamagedToo() throws Exception {
    keep();
    Rot.damageFirst(directory, Table.META);
    Rot.damageFirst(directory, Table.HINTS);
    var takenOver = takenOver();
    assertThat(takenOver).hasSize(2).last().isEqualTo(1L);
    assertThat(takenOver.getFirst()).isBetween(HINTS - 200, HINTS - 1);
  }

  @Test
  void whoseHintsCouldNotBeReadHasMissedSomethingAndNobodyElse() throws Exception {
    keep();
    Rot.damage(directory, Table.HINTS);
    RocksEngine.setAside(directory, "then");
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      var salvage = database.salvage();
      Rot.readAll(store);
      assertThat(salvage.tornHints()).isBetween(1L, 1_000L);
      var tally = (HintAnswer.Tally) one(store, new HintStep.CountKept());
      assertThat(tally.missed()).containsExactly(new HintAnswer.Missed(OWNER, NOW.wallMillis()));
      assertThat(tally.owners().getFirst().hints()).isBetween(HINTS - 200, HINTS - 1);
    }
  }

  /** The number of salvaged hints by owner. */
  private List<Long> takenOver() {
    RocksEngine.setAside(directory, "then");
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      Rot.readAll(store);
      var tally = (HintAnswer.Tally) one(store, new HintStep.CountKept());
      return tally.owners().stream().map(HintAnswer.Owed::hints).toList();
    }
  }

  private void keep() {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < HINTS; i++) {
        one(store, new HintStep.Keep(OWNER, key(i), foreign("v" + i, i + 1)));
      }
      one(store, new HintStep.Keep(OTHER, key(1), foreign("v", 1)));
    }
  }

  private static Key key(int i) {
    return Key.of(Bytes.of("k" + i));
  }
}
