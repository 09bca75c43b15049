package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.engine.OpenFiles;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.Boot;
import dev.torc.engine.config.WriteSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file system can lose its cache although the machine is not restarted, for example if a volume is detached. */
class LostCacheTest {
  private static final int SLOT = Rot.slot("k");

  @TempDir
  private Path place;
  private Path directory;
  private Path onDisk;
  private Boot boot;
  private long actor;

  @BeforeEach
  void setUp() throws Exception {
    directory = place.resolve("data");
    onDisk = place.resolve("on-disk");
    boot = new Boot(BOOT, Files.createDirectory(place.resolve("memory")));
  }

  @Test
  void aKilledProcessLosesNothing() throws Exception {
    writeAndDie(WriteSync.EVERYSEC);
    assertIs(Wholeness.WHOLE, true);
  }

  @Test
  void writesThatWereNotSyncedAreMissedUnderTheSameBoot() throws Exception {
    writeAndDie(WriteSync.EVERYSEC);
    mountAgain();
    assertIs(new Wholeness(2, true, false), false);
    // The next start must not treat the replica as whole either.
    assertIs(new Wholeness(2, true, false), false);
  }

  @Test
  void aVolumeThatIsBackInAnEarlierStateIsThatOfAnotherOpening() throws Exception {
    writeAndDie(WriteSync.EVERYSEC);
    open(WriteSync.EVERYSEC).close();
    mountAgain();
    assertIs(new Wholeness(2, true, false), false);
  }

  /** The boot's memory is missing, as in a new container, or on a system without such memory. */
  @Test
  void withoutTheBootsMemoryAKillIsAPowerCut() throws Exception {
    writeAndDie(WriteSync.EVERYSEC);
    boot = new Boot(BOOT, place.resolve("none"));
    assertIs(new Wholeness(2, true, false), false);
    assertIs(new Wholeness(3, true, false), false);
  }

  @Test
  void whoSyncsEveryWriteNeedsNoMemoryOfTheBoot() throws Exception {
    writeAndDie(WriteSync.ALWAYS);
    boot = new Boot(BOOT, place.resolve("none"));
    assertIs(Wholeness.WHOLE, true);
  }

  @Test
  void aCleanStopLeavesNothingInTheBootsMemory() throws Exception {
    writeAndDie(WriteSync.EVERYSEC);
    assertThat(inMemory()).hasSize(1);
    try (var database = open(WriteSync.EVERYSEC)) {
      assertThat(inMemory()).hasSize(1);
      database.close(new long[] {1});
    }
    assertThat(inMemory()).isEmpty();
    assertIs(Wholeness.WHOLE, true);
  }

  private void writeAndDie(WriteSync sync) throws IOException {
    try (var database = open(sync)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < 100; i++) {
        actor = Scratch.write(store, "k", "v" + i).dot().actor();
      }
      database.onSecond();
      OpenFiles.copy(directory, onDisk);
      for (int i = 0; i < 500; i++) {
        Scratch.write(store, "k", "w" + i);
      }
    }
  }

  /** Restores the files that were on the disk a moment ago. */
  private void mountAgain() throws IOException {
    Files.move(directory, place.resolve("lost"));
    Files.move(onDisk, directory);
  }

  private void assertIs(Wholeness wholeness, boolean isSameActor) {
    try (var database = open(WriteSync.EVERYSEC)) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(wholeness);
      assertThat(database.salvage()).isNull();
      var stamped = Scratch.write(Scratch.store(database, 2), "k", "later").dot().actor();
      assertThat(stamped == actor).isEqualTo(isSameActor);
    }
  }

  private List<Path> inMemory() throws IOException {
    try (var files = Files.list(boot.memory())) {
      return files.toList();
    }
  }

  private Database open(WriteSync sync) {
    return Database.open(Scratch.config(directory).withWriteSync(sync), Scratch.host(boot, 1));
  }
}
