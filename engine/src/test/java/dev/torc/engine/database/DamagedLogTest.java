package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.cluster.repair.migration.FormerStateBytes;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The process was killed, the machine was not restarted, and the write-ahead log is damaged. */
class DamagedLogTest {
  private static final int KEYS = Rot.KEYS;

  @TempDir
  private Path directory;
  private String[] values;
  private long actor;

  @BeforeEach
  void fillAndDie() {
    values = Rot.fill(directory);
    try (var database = Scratch.database(directory, BOOT)) {
      actor = Scratch.write(Scratch.store(database, 1), "k1", values[1]).dot().actor();
    }
  }

  @Test
  void aLogThatIsWholeIsBelieved() {
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(database.book().isCatchingUp()).isFalse();
      assertThat(database.salvage()).isNull();
      assertThat(Scratch.write(Scratch.store(database, 2), "k1", values[1]).dot().actor()).isEqualTo(actor);
    }
  }

  /** A process that is killed during a write may leave an incomplete entry. That write was not acknowledged. */
  @Test
  void aLastEntryThatIsCutShortIsNoDamage() throws Exception {
    long before;
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      Scratch.write(store, "k0", values[0]);
      before = Files.size(log());
      Scratch.write(store, "k0", values[0]);
    }
    try (var bytes = new RandomAccessFile(log().toFile(), "rw")) {
      var last = new byte[(int) (bytes.length() - before)];
      bytes.seek(before);
      bytes.readFully(last);
      bytes.write(last, 0, last.length - 3);
    }
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(database.book().isCatchingUp()).isFalse();
      assertThat(Scratch.read(Scratch.store(database, 2), "k0")).isEqualTo(values[0]);
    }
  }

  @Test
  void aLastEntryThatWasAcknowledgedAndIsGoneIsNoticed() throws Exception {
    refill(false);
    try (var bytes = new RandomAccessFile(log().toFile(), "rw")) {
      bytes.setLength(bytes.length() - 3);
    }
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(database.book().wholeness(Rot.slot("k1"))).isEqualTo(new Wholeness(2, true, false));
      assertThat(database.salvage()).isNull();
    }
  }

  @Test
  void aByteThatHasChangedInTheMiddleMakesItAReplicaThatMayHaveForgottenEverything() throws Exception {
    refill(true);
    try (var bytes = new RandomAccessFile(log().toFile(), "rw")) {
      long place = bytes.length() / 3;
      bytes.seek(place);
      int before = bytes.read();
      bytes.seek(place);
      bytes.write(~before);
    }
    assertIsHealed(1);
  }

  @Test
  void aLogThatEndsEarlyIsNoticedByWhatWasWritten() throws Exception {
    refill(true);
    var log = log();
    long length = Files.size(log);
    try (var bytes = new RandomAccessFile(log.toFile(), "rw")) {
      bytes.setLength(length / 2);
    }
    assertIsHealed(KEYS / 4);
  }

  @Test
  void aPowerCutTakesNothingThatWasSyncedSoALogWithoutItMayLackPromises() throws Exception {
    refill(true);
    try (var bytes = new RandomAccessFile(log().toFile(), "rw")) {
      bytes.setLength(bytes.length() / 2);
    }
    Scratch.database(directory, "another boot").close();
    try (var database = Scratch.database(directory, "another boot")) {
      assertThat(database.salvage()).isNotNull();
      assertThat(database.book().wholeness(Rot.slot("k1"))).isEqualTo(new Wholeness(1, true, true));
    }
  }

  /** The newest log is whole, so the number of the last write does not reveal the damage. */
  @ParameterizedTest
  @ValueSource(strings = {BOOT, "the boot after a power cut"})
  void anOlderLogThatEndsEarlyMayLackPromises(String boot) throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < 500; i++) {
        var sealed = FormerStateBytes.accepted(5, StoredRecord.EMPTY).in(FormerState.Stage.SEALED);
        Scratch.one(store, new MigrationStep.Advance(Key.of(Bytes.of("k" + i)), sealed.encode()));
      }
      // A log is closed when the table of records is written to a file. The few synced states are in another table, so
      // they stay in the first log.
      for (int i = 0; logs().size() < 3; i++) {
        Scratch.write(store, "large" + i, "x".repeat(50_000));
      }
      database.onSecond();
    }
    var oldest = logs().getFirst();
    try (var bytes = new RandomAccessFile(oldest.toFile(), "rw")) {
      bytes.setLength(20_000);
    }
    try (var database = Scratch.database(directory, boot)) {
      assertThat(database.book().wholeness(Rot.slot("k1")).lacksPromises()).isTrue();
      assertThat(database.book().wholeness(Rot.slot("k1")).isCatchingUp()).isTrue();
    }
  }

  /** The readable records are uncertain. They are used only if the operator accepts the loss. */
  private void assertIsHealed(int leastRead) {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      assertThat(database.book().wholeness(Rot.slot("k1"))).isEqualTo(new Wholeness(1, true, true));
      assertThat(Scratch.write(store, "{k1}new", "v").dot().actor()).isNotEqualTo(actor);
      database.onSecond();
      Rot.readAll(store);
      assertThat(IntStream.range(0, KEYS)).allMatch(i -> Scratch.read(store, "k" + i) == null);
      Rot.acceptLoss(database, store);
      int read = 0;
      for (int i = 0; i < KEYS; i++) {
        read += values[i].equals(Scratch.read(store, "k" + i)) ? 1 : 0;
      }
      assertThat(read).isBetween(leastRead, KEYS - 1);
      assertThat(database.book().wholeness(Rot.slot("k1"))).isEqualTo(new Wholeness(1, true, true));
    }
    try (var asides = Files.newDirectoryStream(directory, Tables.DIRECTORY + ".*")) {
      assertThat(asides).hasSize(1);
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  /**
   * Writes into logs of this opening, because the start turned the earlier log into a sorted file.
   *
   * @param isNoted whether a second has passed, so that the last write is noted
   */
  private void refill(boolean isNoted) {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < KEYS; i++) {
        values[i] += "again";
        Scratch.write(store, "k" + i, values[i]);
      }
      if (isNoted) {
        database.onSecond();
      }
    }
  }

  private Path log() throws IOException {
    return logs().stream().max(Comparator.comparing(file -> file.toFile().length())).orElseThrow();
  }

  /** The oldest log comes first. */
  private List<Path> logs() throws IOException {
    try (var files = Files.list(directory.resolve(Tables.DIRECTORY))) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }
}
