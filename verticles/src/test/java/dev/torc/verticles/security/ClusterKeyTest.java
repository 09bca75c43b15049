package dev.torc.verticles.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.security.ClusterKey.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterKeyTest {
  private static final String OLD = "the old secret of the cluster";
  private static final String NEW = "the new secret of the cluster";

  @TempDir
  Path directory;

  private ClusterKey started(String... secrets) {
    var key = ClusterKey.read(directory,
        secrets.length == 0 ? Optional.empty() : Optional.of(new Secrets(List.of(secrets), Optional.empty())));
    key.keepIn(directory);
    return key;
  }

  @Test
  void aClosedNodeStaysClosedAndOnlyItsUserReadsTheKey() throws IOException {
    Files.writeString(directory.resolve("torc.key.tmp"), "left by a crash, and readable by all");
    started().take("made", Stage.CLOSED);
    var again = started();
    again.open();

    assertThat(again.stage()).isEqualTo(Stage.CLOSED);
    assertThat(again.takeIfLower("a lower one")).isEqualTo("made");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("torc.key"))))
        .isEqualTo("rw-------");
  }

  @Test
  void aDamagedFileGivesNoKey() throws IOException {
    started().take("made", Stage.CLOSED);
    var file = directory.resolve("torc.key");
    Files.writeString(file, Files.readString(file).replace("CLOSED", "OPEN"));

    assertThat(started().own()).isEmpty();
  }

  @Test
  void theMadeKeyIsProvedUntilAllHaveTheSecretAndEndsWithTheProcessAfterThat() {
    started().take("made", Stage.CLOSED);
    var key = started(NEW);
    assertThat(key.accepted()).containsExactly("made", NEW);
    key.useSecret(Stage.CLOSED);

    assertThat(key.accepted()).containsExactly(NEW, "made");
    assertThat(key.state().digest()).isZero();
    assertThat(started(NEW).accepted()).containsExactly(NEW);
  }

  @Test
  void aReplacedSecretIsNotAcceptedAndTheLastOneOutlivesItsSetting() {
    started(OLD).useSecret(Stage.CLOSED);

    assertThat(started(NEW).accepted()).containsExactly(NEW);
    assertThat(started().accepted()).containsExactly(OLD);
    assertThat(started().made()).isEmpty();
  }
}
