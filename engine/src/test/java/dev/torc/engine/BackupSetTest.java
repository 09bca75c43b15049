package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSetTest {

  private static Backup copy(String directory, long millis, String name, String id) {
    return new Backup(Path.of(directory), new NodeId(1), millis, name, id);
  }

  private static Backup older(String directory, long millis) {
    return copy(directory, millis, "", "");
  }

  private static Optional<String> stranger(boolean isForced, Backup... copies) {
    return new BackupSet(List.of(copies)).stranger(isForced);
  }

  @Test
  void aCopyNamesItsBackup(@TempDir Path directory) throws IOException {
    var copy = new Backup(directory, new NodeId(1), 5, "monday", "a1");
    copy.seal();
    assertThat(Backup.in(directory)).isEqualTo(copy);
  }

  @Test
  void aCopyOfAnotherBackupIsNamedEvenWithForceAndTheSameTime() {
    assertThat(
        stranger(true, copy("n4", 0, "tuesday", "b"), copy("n1", 0, "monday", "a"), copy("n2", 0, "monday", "a")))
        .get().asString()
        .startsWith("n4 is a copy of the backup tuesday of 1970-01-01T00:00:00Z, but n1 is one of the");
  }

  @Test
  void twoBackupsOfOneNameDifferInTheirIds() {
    assertThat(stranger(false, copy("n1", 0, "daily", "a"), copy("n2", 9, "daily", "b"), copy("n3", 0, "daily", "a")))
        .get().asString().startsWith("n2 is a copy of the backup daily");
  }

  @Test
  void copiesWithOneIdBelongTogetherWhateverTheClocksSaid() {
    assertThat(stranger(false, copy("n1", 0, "daily", "a"), copy("n2", 3_600_000, "daily", "a"))).isEmpty();
  }

  @Test
  void copiesWithoutAnIdAreJudgedByTheirTimes() {
    assertThat(stranger(false, older("n1", 0), copy("n2", 400, "daily", "a"))).isEmpty();
    var apart = new Backup[] {older("n1", 2_000), older("n2", 0), copy("n3", 2_010, "daily", "a")};
    assertThat(stranger(false, apart)).get().asString().startsWith("n2 was made 2010 ms earlier than n3")
        .endsWith("use --force");
    assertThat(stranger(true, apart)).isEmpty();
    assertThat(stranger(false, older("n1/daily", 0), older("n2/daily", 4_000))).isEmpty();
    assertThat(stranger(true, older("n1/daily", 0), older("n2/daily", 86_400_000))).get().asString()
        .startsWith("n2/daily was made 1440 minutes later").doesNotContain("--force");
  }
}
