package dev.torc.compat.process;

import dev.torc.cluster.environment.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The packages that {@code mvn -Ppackages verify} has built. */
public final class Packages {
  public static final Path CHECKOUT = Path.of("").toAbsolutePath().getParent();
  /** The scripts that install them. */
  public static final Path PROGRAMS = CHECKOUT.resolve("compat-tests/src/test/programs");
  /** For a build from the sources. */
  public static final Duration BUILD_LIMIT = Duration.ofMinutes(15);
  private static final Path BUILT = CHECKOUT.resolve("deploy/packages/target");

  private Packages() {}

  /** The version in pom.xml. */
  public static String version() throws IOException {
    return Files.readString(CHECKOUT.resolve("pom.xml")).split("</?revision>")[1];
  }

  /** @param end of the name of the file */
  public static Path built(String end) throws IOException {
    Requirement.check(Files.isDirectory(BUILT), "no packages in " + BUILT + "; build them: mvn -Ppackages verify");
    try (var files = Files.list(BUILT)) {
      return files.filter(file -> file.toString().endsWith(end)).findFirst().orElseThrow();
    }
  }
}
