package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scripts of the Debian package, called in the orders of chapter 6 of the Debian Policy. The programs of the system
 * are imitated, and the unit is not enabled.
 */
class MaintainerScriptsTest {
  private static final Path SCRIPTS = Path.of("..", "deploy", "packages", "src", "deb", "control").toAbsolutePath();

  @TempDir
  Path root;

  @BeforeEach
  void imitateTheSystem() throws IOException {
    for (var directory : List.of("run/systemd/system", "var/lib/torc", "etc/torc", "usr/sbin")) {
      Files.createDirectories(root.resolve(directory));
    }
    program("systemctl", """
        case $1 in
          is-active) cat "$DPKG_ROOT/state"; grep -qx active "$DPKG_ROOT/state" ;;
          start) echo active >"$DPKG_ROOT/state" ;;
          stop) echo inactive >"$DPKG_ROOT/state" ;;
        esac""");
    program("deb-systemd-invoke", "[ $1 = start ] || systemctl \"$@\"");
    program("adduser", "");
    program("dpkg-statoverride", "test -e \"$DPKG_ROOT/override\"");
    // Each file belongs to the group root, whichever user runs this test.
    program("find", "echo \"$2\"");
    program("chgrp", "echo \"$1\" >\"$2.group\"");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      active     | prerm upgrade 2, postrm upgrade 2, postinst configure 1                        | active
      activating | prerm upgrade 2, postrm upgrade 2, postinst configure 1                        | active
      active     | prerm upgrade 2, postrm abort-upgrade 1, postinst abort-upgrade 2              | active
      active     | prerm upgrade 2, prerm failed-upgrade 1 2, postinst abort-upgrade 2            | active
      active     | prerm remove, postinst abort-remove                                            | active
      inactive   | prerm upgrade 2, postrm upgrade 2, postinst configure 1                        | inactive
      inactive   | prerm upgrade 2, postrm abort-upgrade 1, postinst abort-upgrade 2              | inactive
      active     | prerm remove, postrm remove, postinst configure 1                              | inactive
      """)
  void aNodeRunsAfterwardsIfItRanBeforeAndWasNotRemoved(String before, String calls, String after) throws IOException {
    Files.writeString(root.resolve("state"), before + "\n");
    for (var call : calls.split(", ")) {
      run(call);
      assertThat(root.resolve("state")).as(call).hasContent(call.startsWith("postinst") ? after : "inactive");
    }
  }

  @Test
  void aPolicyOfTheMachineCanForbidTheStart() throws IOException {
    Files.writeString(root.resolve("state"), "active\n");
    program("policy-rc.d", "exit 101");
    run("prerm upgrade 2");
    run("postinst configure 1");
    assertThat(root.resolve("state")).hasContent("inactive");
  }

  @Test
  void onlyRootAndTheServiceReadTheConfigurationUnlessAnAdministratorSaysOtherwise() throws IOException {
    var file = Files.createFile(root.resolve("etc/torc/torc.conf"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.createFile(root.resolve("override"));
    run("postinst configure 1");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-r--r--");
    Files.delete(root.resolve("override"));
    run("postinst configure 1");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-r-----");
    assertThat(root.resolve("etc/torc/torc.conf.group")).hasContent("torc");
  }

  private void program(String name, String body) throws IOException {
    var file = Files.writeString(root.resolve("usr/sbin").resolve(name), "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private void run(String call) {
    var line = new ArrayList<>(List.of(("sh " + call).split(" ")));
    line.set(1, SCRIPTS.resolve(line.get(1)).toString());
    var ended = Program.run(line,
        Map.of("DPKG_ROOT", root.toString(), "PATH", root.resolve("usr/sbin") + ":/usr/bin:/bin"), new byte[0]);
    assertThat(ended.exit()).as(ended.text()).isZero();
  }
}
