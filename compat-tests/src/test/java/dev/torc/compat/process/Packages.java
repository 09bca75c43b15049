package dev.torc.compat.process;

import dev.torc.cluster.environment.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The packages that {@code mvn -Ppackages package} has built. */
public final class Packages {
  public static final Path CHECKOUT = Path.of("").toAbsolutePath().getParent();
  /** The scripts that install them. */
  public static final Path PROGRAMS = CHECKOUT.resolve("compat-tests/src/test/programs");
  private static final Path BUILT = CHECKOUT.resolve("deploy/packages/target");

  private Packages() {}

  /** @param end of the name of the file */
  public static Path built(String end) throws IOException {
    Requirement.check(Files.isDirectory(BUILT), "no packages in " + BUILT + "; build them: mvn -Ppackages package");
    try (var files = Files.list(BUILT)) {
      return files.filter(file -> file.toString().endsWith(end)).findFirst().orElseThrow();
    }
  }
}
