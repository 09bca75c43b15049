package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.config.EngineHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A bad sector causes an I/O error, and so does a disk that is gone for a moment. */
class ErrorRecheckTest {
  /** The memory of this process. Its first bytes are not mapped, so each read of them is an I/O error. */
  private static final Path BAD = Path.of("/proc/self/mem");

  @TempDir
  private Path directory;
  private Moment now = Scratch.NOW;

  @Test
  void whatCannotBeReadAWhileLaterEitherIsDamage() {
    Rot.fill(directory);
    try (var database = database()) {
      database.damage().note("a record", unread(BAD));
      assertIsNotSetAside(database);
      now = now.plus(ErrorRecheck.AFTER_MILLIS - 1);
      assertIsNotSetAside(database);
      now = now.plus(1);
      database.onSecond();
      assertThat(database.book().awaiting()).isEqualTo(Slot.COUNT);
    }
  }

  /** A damaged place may contain hundreds of records, and each read would log a line of its own. */
  @Test
  void whoMeetsABadSectorNeedNotTellOfIt() {
    var damage = new Damage();
    assertThat(damage.note("the first record", unread(BAD))).isTrue();
    assertThat(damage.note("the second record", unread(BAD))).isTrue();
    assertThat(damage.unread().text()).startsWith("the first record");
    assertThat(damage.note("a record", new RocksDBException("No space left on device"))).isFalse();
  }

  @Test
  void whatCanBeReadAgainIsNone() throws Exception {
    Rot.fill(directory);
    var file = Files.write(directory.resolve("file"), new byte[300_000]);
    for (var there : new Path[] {file, directory.resolve("gone")}) {
      try (var database = database()) {
        database.damage().note("a record", unread(there));
        assertIsNotSetAside(database);
        now = now.plus(ErrorRecheck.AFTER_MILLIS);
        assertIsNotSetAside(database);
        assertThat(database.damage().unread()).isNull();
      }
    }
  }

  @Test
  void nothingIsJudgedWhileTheDiskTakesNoFile() throws Exception {
    Rot.fill(directory);
    var inTheWay = Files.createDirectories(directory.resolve("torc.probe.tmp").resolve("full"));
    try (var database = database()) {
      database.damage().note("a record", unread(BAD));
      assertIsNotSetAside(database);
      now = now.plus(ErrorRecheck.AFTER_MILLIS);
      assertIsNotSetAside(database);
      Files.delete(inTheWay);
      Files.delete(inTheWay.getParent());
      database.onSecond();
      assertThat(database.book().awaiting()).isEqualTo(Slot.COUNT);
    }
  }

  /**
   * To open the database again would not help. The same compaction would fail again, and the replica would have to
   * catch up each time.
   */
  @Test
  void aDatabaseThatABadSectorHasStoppedIsNotOpenedAgainButHealed() {
    var values = Rot.fill(directory);
    try (var database = database()) {
      var store = Scratch.store(database, 2);
      database.fail(unread(BAD));
      int opening = database.opening();
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.FAILED);
      assertThat(database.opening()).isEqualTo(opening);
      now = now.plus(ErrorRecheck.AFTER_MILLIS);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.OK);
      database.onSecond();
      Rot.readAll(store);
      assertThat(database.book().isCatchingUp()).isFalse();
      assertThat(Scratch.read(store, "k1")).isEqualTo(values[1]);
    }
  }

  @Test
  void aDatabaseThatWasStoppedByADiskThatIsBackIsOpenedAgain() {
    Rot.fill(directory);
    try (var database = database()) {
      database.fail(unread(directory.resolve("gone")));
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.FAILED);
      now = now.plus(ErrorRecheck.AFTER_MILLIS);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.OK);
      assertThat(database.salvage()).isNull();
      assertThat(database.book().wholeness(1)).isEqualTo(new Wholeness(2, true, false));
    }
  }

  private static void assertIsNotSetAside(Database database) {
    database.onSecond();
    assertThat(database.salvage()).isNull();
    assertThat(database.damage().isFound()).isFalse();
  }

  /** An error with RocksDB's text. */
  private static RocksDBException unread(Path file) {
    var words = "While pread offset 4096 len 100000: " + file + ": Input/output error";
    return new RocksDBException(words, new Status(Status.Code.IOError, Status.SubCode.None, words));
  }

  private Database database() {
    var host = new EngineHost(() -> now, new SplittableRandom(1), Scratch.boot(BOOT), broken -> {});
    return Database.open(Scratch.config(directory), host);
  }
}
