package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.files.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateDirectoryTest {
  private static final String OPEN = "rwxr-xr-x";
  private static final String PRIVATE = "rwx------";

  @TempDir
  Path parent;

  @Test
  void aNewDataDirectoryIsPrivate() throws IOException {
    DirectoryLock.take(parent.resolve("a/b")).close();

    assertThat(mode(parent.resolve("a/b"))).isEqualTo(PRIVATE);
  }

  @Test
  void theDirectoryOfAnEarlierReleaseBecomesPrivateAndSoDoesALinkedDatabase() throws IOException {
    var data = open("data");
    open("data/lost+found");
    open("data/backups");
    Files.createSymbolicLink(data.resolve("rocksdb"), open("disk"));

    DirectoryLock.take(data).close();

    assertThat(mode(data)).isEqualTo(PRIVATE);
    assertThat(mode(data.resolve("backups"))).isEqualTo(PRIVATE);
    assertThat(mode(parent.resolve("disk"))).isEqualTo(PRIVATE);
  }

  @Test
  void besideOtherFilesOnlyThoseOfTorcBecomePrivate() throws IOException {
    var data = open("data");
    var other = open("data/other");
    var database = open("data/rocksdb");
    Files.createSymbolicLink(data.resolve("torc.link"), other);

    DirectoryLock.take(data).close();

    assertThat(mode(data)).isEqualTo(OPEN);
    assertThat(mode(other)).isEqualTo(OPEN);
    assertThat(mode(database)).isEqualTo(PRIVATE);
  }

  @Test
  void aDirectoryOfAllUsersKeepsItsMode() throws IOException {
    var data = Files.setAttribute(open("tmp"), "unix:mode", 0b1_111_111_111);

    DirectoryLock.take(data).close();

    assertThat(mode(data)).isEqualTo("rwxrwxrwx");
  }

  private Path open(String name) throws IOException {
    return Files.setPosixFilePermissions(Files.createDirectory(parent.resolve(name)),
        PosixFilePermissions.fromString(OPEN));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
