package dev.torc.compat.chaos;

import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.assertj.core.api.Assertions;

/** A disk of 64 MB in memory for the data directory of a node. It can be filled to the last byte. */
public final class SmallDisk implements AutoCloseable {
  private static final int BLOCK = 64 << 10;

  private static final Set<String> IN_USE = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Path ballast;

  private SmallDisk(Path directory) {
    this.directory = directory;
    this.ballast = directory.resolve("ballast");
  }

  /** @param directory is created */
  static SmallDisk mount(Path directory) {
    removeLeftovers();
    IN_USE.add(directory.toString());
    try {
      Files.createDirectories(directory);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    Program ended = Program.run("mount", "-t", "tmpfs", "-o", "size=64m", "torc-small-disk", directory.toString());
    Assertions.assertThat(ended.exit()).as(ended.text()).isZero();
    return new SmallDisk(directory);
  }

  /** The mounted disks of these tests. */
  public static String mounted() {
    try {
      return String.join("\n", Files.readAllLines(Path.of("/proc/mounts")).stream()
          .filter(line -> line.startsWith("torc-small-disk ")).map(line -> line.split(" ")[1])
          .filter(at -> at.startsWith(Torc.scratch().toString())).toList());
    } catch (IOException noLinux) {
      return "";
    }
  }

  /** Removes what a killed run has left. */
  private static void removeLeftovers() {
    mounted().lines().filter(at -> !IN_USE.contains(at)).forEach(left -> Program.run("umount", "-l", left));
  }

  void fill() {
    Assertions.assertThat(mounted().lines()).as("or the ballast would fill the machine's disk")
        .contains(directory.toString());
    var block = new byte[BLOCK];
    try (var out = Files.newOutputStream(ballast)) {
      while (true) {
        out.write(block);
      }
    } catch (IOException full) {
      Assertions.assertThat(full).hasMessageContaining("No space left");
    }
  }

  void free() {
    try {
      Files.deleteIfExists(ballast);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The node on this disk must have ended. */
  @Override
  public void close() {
    Program.run("umount", "-l", directory.toString());
    IN_USE.remove(directory.toString());
  }
}
