package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which data a replica may have lost in a power cut, depending on when its writes were synced. */
class PowerCutTest {
  private static final String NEXT_BOOT = "the boot after the power cut";
  private static final Wholeness LACKING = new Wholeness(1, true, true);
  private static final int SLOT = Rot.slot("k1");

  @TempDir
  private Path directory;
  private long actor;

  @Test
  void whoseWritesWereOnDiskBeforeTheyWereAnsweredHasLostNothing() {
    writeUntilThePowerGoes(WriteSync.ALWAYS);
    assertHasLost(false);
  }

  @Test
  void othersMayHaveLostTheLast() {
    for (var sync : new WriteSync[] {WriteSync.EVERYSEC, WriteSync.NO}) {
      writeUntilThePowerGoes(sync);
      try (var database = database(NEXT_BOOT + sync, sync)) {
        assertThat(database.book().wholeness(SLOT).isCatchingUp()).isTrue();
      }
    }
  }

  /** The mark belongs to the opening that the power cut ended. */
  @Test
  void whatAnEarlierProcessSyncedSaysNothing() {
    writeUntilThePowerGoes(WriteSync.ALWAYS);
    writeUntilThePowerGoes(WriteSync.EVERYSEC);
    try (var database = database(NEXT_BOOT, WriteSync.ALWAYS)) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(new Wholeness(2, true, false));
    }
  }

  @Test
  void aLogThatIsDamagedHasLostWhatComesAfterTheDamagePromisesIncluded() throws Exception {
    writeUntilThePowerGoes(WriteSync.ALWAYS);
    var log = log();
    try (var bytes = new RandomAccessFile(log.toFile(), "rw")) {
      long place = bytes.length() / 3;
      bytes.seek(place);
      int before = bytes.read();
      bytes.seek(place);
      bytes.write(~before);
    }
    assertHasLost(true);
  }

  @Test
  void aLogThatEndsBeforeWhatWasNotedHasLostTheRest() throws Exception {
    writeUntilThePowerGoes(WriteSync.ALWAYS);
    try (var bytes = new RandomAccessFile(log().toFile(), "rw")) {
      bytes.setLength(bytes.length() / 2);
    }
    assertHasLost(true);
  }

  private void writeUntilThePowerGoes(WriteSync sync) {
    try (var database = database(BOOT, sync)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < 100; i++) {
        actor = Scratch.write(store, "k1", "v" + i).dot().actor();
      }
      database.onSecond();
    }
  }

  private void assertHasLost(boolean something) {
    try (var database = database(NEXT_BOOT, WriteSync.ALWAYS)) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(something ? LACKING : Wholeness.WHOLE);
      assertThat(database.salvage() != null).isEqualTo(something);
      var stamped = Scratch.write(Scratch.store(database, 2), "k1", "later").dot().actor();
      assertThat(stamped == actor).isEqualTo(!something);
    }
    try (var database = database(NEXT_BOOT, WriteSync.ALWAYS)) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(something ? LACKING : Wholeness.WHOLE);
    }
  }

  private Database database(String boot, WriteSync sync) {
    return Database.open(Scratch.config(directory).withWriteSync(sync), Scratch.host(boot, 1));
  }

  private Path log() throws IOException {
    try (var files = Files.list(directory.resolve(Tables.DIRECTORY))) {
      return files.filter(file -> file.toString().endsWith(".log"))
          .max((one, other) -> Long.compare(one.toFile().length(), other.toFile().length())).orElseThrow();
    }
  }
}
