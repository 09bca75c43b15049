package dev.torc.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.security.Certificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CertificatesCommandTest {
  @TempDir
  Path directory;

  private final StringWriter out = new StringWriter();

  private int run(String... arguments) {
    var writer = new PrintWriter(out, true);
    return new CommandLine(new CertificatesCommand()).setOut(writer).setErr(writer)
        .setExecutionExceptionHandler((failure, command, parsed) -> {
          writer.println(failure.getMessage());
          return 1;
        }).execute(arguments);
  }

  @Test
  void eachNodeGetsACertificateOfOneAuthorityAlsoLater() throws IOException {
    var files = directory.toString();
    assertThat(run("--out", files, "n1.example.org,10.0.0.1", "::1")).as(out::toString).isZero();
    assertThat(run("--out", files, "n3", "--client", "shop")).as(out::toString).isZero();
    for (var name : new String[] {"n1.example.org", "__1", "n3", "shop"}) {
      var read = new Certificates(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"),
          Optional.of(directory.resolve("ca.pem")));
      assertThat(read.key().getCertificateChain("")).hasSize(1);
    }
    for (var secret : new String[] {"ca-key.pem", "n3-key.pem", "secret"}) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(secret))))
          .isEqualTo("rw-------");
    }
    assertThat(out.toString()).contains("torc.conf", "n1.example.org-key.pem");
  }

  @Test
  void noFileIsOverwrittenAndWrongNamesAreNamed() {
    var files = directory.toString();
    assertThat(run("--out", files, "n1")).isZero();
    assertThat(run("--out", files, "n1")).isEqualTo(1);
    assertThat(out.toString()).contains("n1-key.pem exists already");
    assertThat(run("--out", files, "a/b")).isEqualTo(1);
    assertThat(out.toString()).contains("\"a/b\" is not allowed");
    assertThat(run("--out", files)).isEqualTo(1);
    assertThat(out.toString()).contains("HOST is missing");
    assertThat(run("--out", files, "n2", "--days", "0")).isEqualTo(1);
    assertThat(out.toString()).contains("--days = 0 is not allowed");
  }
}
