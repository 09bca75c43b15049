package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCheckTest {
  @TempDir
  private Path directory;

  @Test
  void everyErrorIsOneLineWithItsPlace() throws IOException {
    var found = check("""
        torc {
          weight = 99
          clint.port = 1
          engine { fsync = never }
          cluster.seeds = nowhere
          zone = a
        }
        appendfsync = always
        akka = on
        """);
    assertThat(found.errors()).containsExactlyInAnyOrder(
        "appendfsync (" + file() + ": 8) is not a key of Torc; write each setting in the block torc { }",
        "akka (" + file() + ": 9) is not a key of Torc; write each setting in the block torc { }",
        "torc.clint.port (" + file() + ": 3) is not a key of Torc; the nearest is torc.client.port",
        "torc.weight = 99 (" + file() + ": 2) is not allowed; allowed: 1 to 16",
        "torc.engine.fsync = never (" + file() + ": 4) is not allowed; allowed: always, everysec, no",
        "torc.cluster.seeds = nowhere (" + file() + ": 5) is not allowed; allowed: host:port with the client port below"
            + " 55536, or host:port@peerPort");
    assertThat(found.warnings()).isEmpty();
  }

  @Test
  void keysThatContradictEachOtherAreOneError() throws IOException {
    assertThat(check("torc { bind = 0.0.0.0, cluster.expect = 3 }").errors()).hasSize(1).first().asString()
        .startsWith("torc.announce.host = ");
  }

  @Test
  void afterAnErrorInTheSyntaxNothingMoreIsRead() throws IOException {
    assertThat(check("torc { weight = 99").errors()).hasSize(1).first().asString().contains(file().toString());
    assertThat(FileCheck.of(directory.resolve("missing")).errors()).hasSize(1).first().asString()
        .contains("cannot be read: it does not exist");
  }

  @Test
  void aValidFileHasNoErrors() throws IOException {
    assertThat(check("torc { name = n1, bind = 0.0.0.0, announce.host = h, cluster.expect = 3, requirepass = x }"))
        .isEqualTo(new FileCheck(List.of(), Set.of()));
  }

  @Test
  void aNodeThatWouldRefuseOtherMachinesIsToldHowToSetAPassword() throws IOException {
    assertThat(check("torc.bind = 0.0.0.0").warnings()).singleElement().asString().contains("CONFIG SET requirepass");
    assertThat(check("torc { bind = 0.0.0.0, protected-mode = no }").warnings()).isEmpty();
    assertThat(check("torc.name = n1").warnings()).isEmpty();
  }

  private Path file() {
    return directory.resolve("torc.conf");
  }

  private FileCheck check(String text) throws IOException {
    return FileCheck.of(Files.writeString(file(), text));
  }
}
