package dev.torc.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeHomeTest {

  private static final Path N1 = Path.of("/d/n1");

  @TempDir
  Path directory;

  @Test
  void onlyANodeOnThisDirectoryIsOurs() {
    assertThat(NodeHome.isNode(List.of("java", "-jar", "torc.jar", "server", "--data", "/d/n1"), N1)).isTrue();
    assertThat(NodeHome.isNode(List.of("java", "-jar", "torc.jar", "server", "--data", "/d/n2"), N1)).isFalse();
    assertThat(NodeHome.isNode(List.of("vi", "--data", "/d/n1"), N1)).isFalse();
    assertThat(NodeHome.isNode(List.of("java", "server", "--data"), N1)).isFalse();
    assertThat(NodeHome.isNode(List.of(), N1)).as("a zombie").isFalse();
  }

  @Test
  void aProcessIdThatWentToAnotherProcessIsNotOurs() throws Exception {
    var home = new NodeHome("n1", 7001, directory);
    Files.writeString(home.pidFile(), ProcessHandle.current().pid() + "\n");
    assertThat(home.process()).isEmpty();
    Files.writeString(home.pidFile(), "garbage");
    assertThat(home.process()).isEmpty();
    Files.delete(home.pidFile());
    assertThat(home.process()).isEmpty();
  }

  @Test
  void theReasonIsTheLineThatSaysMostSinceTheStart() throws Exception {
    var home = new NodeHome("n1", 7001, directory);
    assertThat(home.reason(0)).isEmpty();
    String old = "torc: of an earlier start\n";
    Files.writeString(home.log(), old + "INFO starting\n10:00 ERROR the disk\nINFO bye\n\n");
    assertThat(home.reason(old.length())).isEqualTo("10:00 ERROR the disk");
    Files.writeString(home.log(), old + "one\ntwo\n");
    assertThat(home.reason(old.length())).isEqualTo("two");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aNodesCommandLineNamesWhatMakesItItself() {
    var layout = new ClusterLayout(Path.of("/d"), 2, 7001);
    var launcher = new NodeLauncher(List.of("java", "-Xmx1g"), List.of("-jar", "torc.jar"), List.of())
        .with(List.of("--set", "torc.weight=2"), config(Optional.empty()));
    assertThat(launcher.commandLine(layout.homes().get(1), layout)).containsExactly("java", "-Xmx1g", "-jar",
        "torc.jar",
        "server", "--name", "n2", "--port", "7002", "--data", "/d/n2", "--seeds", "127.0.0.1:7001,127.0.0.1:7002",
        "--expect", "2", "--set", "peer.source=127.27.89.2", "--set", "torc.weight=2");
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @CsvSource({"weight = 2, true", "bind = localhost, true", "bind = 0.0.0.0, false", "announce.host = here, false",
      "peer.source = 127.0.0.9, false"})
  void aNodeOnTheLoopbackInterfaceGetsItsOwnSourceAlsoWithAFile(String setting, boolean gets, @TempDir Path home)
      throws IOException {
    var file = Files.writeString(home.resolve("torc.conf"), "torc." + setting);
    var layout = new ClusterLayout(Path.of("/d"), 2, 7001);
    var launcher = new NodeLauncher(List.of("java"), List.of("-jar", "torc.jar"), List.of())
        .with(List.of("--config", file.toString()), config(Optional.of(file)));

    assertThat(launcher.commandLine(layout.homes().getFirst(), layout).contains("peer.source=127.27.89.1"))
        .isEqualTo(gets);
  }

  private static NodeConfig config(Optional<Path> file) {
    return NodeConfig.from(new ConfigSources(Map.of(), Map.of(), file, warning -> {}));
  }
}
