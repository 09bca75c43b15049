package dev.torc.engine.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.engine.RocksEngine;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DirectoryInUseException;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.NodeIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentityTest {
  @TempDir
  private Path directory;

  @Test
  void aNodeIsTheSameAfterARestartInItsNextGeneration() {
    var first = NodeIdentity.ofDirectory(directory, new SplittableRandom(1)).raise(directory);
    var second = NodeIdentity.ofDirectory(directory, new SplittableRandom(2)).raise(directory);
    assertThat(second.id()).isEqualTo(first.id());
    assertThat(first.generation()).isEqualTo(1);
    assertThat(second.generation()).isEqualTo(2);
  }

  @Test
  void aDamagedIdentityIsRefusedInOneLine() throws Exception {
    NodeIdentity.ofDirectory(directory, new SplittableRandom(1));
    var file = directory.resolve("torc.node");
    var intact = Files.readString(file);
    for (var damaged : new String[] {"", "\n", intact.replace(" 0 ", " 7 "), intact.substring(5),
        "\u0000".repeat(40)}) {
      Files.writeString(file, damaged);
      assertThatThrownBy(() -> NodeIdentity.ofDirectory(directory, new SplittableRandom(1)))
          .isInstanceOf(EngineException.class).hasMessageContaining("torc.node is damaged").message()
          .doesNotContain("\n");
    }
    Files.writeString(file, intact);
    assertThat(NodeIdentity.ofDirectory(directory, new SplittableRandom(9)).generation()).isZero();
  }

  @Test
  void aDirectoryServesOneAtATimeAndARefusalReleasesNothing() throws Exception {
    try (var held = DirectoryLock.take(directory)) {
      assertThat(held).isNotNull();
      assertThatThrownBy(() -> DirectoryLock.take(directory)).isInstanceOf(DirectoryInUseException.class)
          .hasMessage("data directory " + directory + " is in use by another process");
      assertThat(isLocked()).isTrue();
      assertThatThrownBy(() -> RocksEngine.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 1)))
          .isInstanceOf(DirectoryInUseException.class);
    }
    assertThat(isLocked()).isFalse();
    DirectoryLock.take(directory).close();
  }

  /** Whether another process sees the directory as locked. */
  private boolean isLocked() throws Exception {
    var inode = Files.getAttribute(directory.resolve("torc.lock"), "unix:ino");
    return Files.readString(Path.of("/proc/locks")).contains(":" + inode + " ");
  }

  /** A link to itself stands for a disk that returns an error. */
  @Test
  void aFileThatTheDiskDoesNotGiveIsNotTakenForAbsent() throws Exception {
    for (var name : List.of("torc.node", "torc.forgotten", "torc.salvage", "torc.boot")) {
      Scratch.database(directory, Scratch.BOOT).close();
      var file = directory.resolve(name);
      Files.deleteIfExists(file);
      Files.createSymbolicLink(file, file);
      if (name.equals("torc.node")) {
        assertThatThrownBy(() -> NodeIdentity.ofDirectory(directory, new SplittableRandom(1)))
            .isInstanceOf(EngineException.class).hasMessageContaining("cannot be read");
        assertThatThrownBy(() -> NodeIdentity.isIn(directory)).isInstanceOf(EngineException.class);
      } else {
        assertThatThrownBy(() -> Scratch.database(directory, Scratch.BOOT)).isInstanceOf(EngineException.class)
            .hasMessageContaining(name);
      }
      Files.delete(file);
    }
  }

  @Test
  void aConfigurationThatCannotWorkIsRefused() {
    var config = Scratch.config(directory);
    assertThatThrownBy(() -> config.withShards(3)).hasMessage("shards: 3; allowed: 1, 2, 4, 8 or 16");
    assertThatThrownBy(() -> config.withMaxQueuedSteps(0)).hasMessageStartingWith("queued steps: 0");
    assertThat(EngineConfig.of(directory, 512 << 20).shards()).isPositive();
  }
}
