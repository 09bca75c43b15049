package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The examples build outside the checkout, from the jars and poms that mvn install would put into a repository. */
@Tag("long")
@Timeout(900)
class ExamplesTest {
  private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
  private static final String VERSION = System.getProperty("torc.version");
  private static final String POM = "target/installed.pom";
  private static final List<String> MODULES = List.of("protocol", "protocol/script", "protocol/commands", "cluster",
      "engine", "client", "verticles", "client/junit", "client/shaded", "client/junit-shaded");

  @TempDir
  Path directory;

  @Test
  void theShadedJarsWorkUnderSpringBoot() throws Exception {
    build("example-spring");
  }

  @Test
  void theShadedJarsWorkUnderQuarkus() throws Exception {
    build("example-quarkus");
  }

  @Test
  void theShopBuildsAndItsCartsMergeAfterAPartition() throws Exception {
    build("example");
  }

  private void build(String example) throws Exception {
    var project = copy(HOME.resolve("client").resolve(example), directory.resolve(example));
    takeLibrariesFromTheUser(project.resolve("pom.xml"));
    var log = directory.resolve("maven.log");
    var build = new ProcessBuilder(Path.of(System.getProperty("maven.home"), "bin", "mvn").toString(), "-B", "test",
        "-Dquarkus.analytics.disabled=true",
        "-Dmaven.repo.local=" + repository(),
        "-Dtorc.test.ports=" + System.getProperty("torc.test.ports"))
        .directory(project.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    build.environment().put("JAVA_HOME", System.getProperty("java.home"));
    build.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    var maven = build.start();
    try {
      int code = maven.waitFor();
      assertThat(Files.readString(log)).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
      assertThat(code).isZero();
    } finally {
      maven.descendants().forEach(ProcessHandle::destroyForcibly);
      maven.destroyForcibly();
    }
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.filter(it -> !it.startsWith(from.resolve("target"))).toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
    return to;
  }

  /** The build copies what the user's repository has, and downloads only the rest. It writes nothing there. */
  private static void takeLibrariesFromTheUser(Path pom) throws IOException {
    var source = "<id>user</id><url>" + Path.of(System.getProperty("maven.repository")).toUri() + "</url>"
        + "<releases><checksumPolicy>ignore</checksumPolicy></releases><snapshots><enabled>false</enabled></snapshots>";
    Files.writeString(pom, Files.readString(pom).replace("</project>", """
        <repositories><repository>%1$s</repository></repositories>
        <pluginRepositories><pluginRepository>%1$s</pluginRepository></pluginRepositories>
        </project>""".formatted(source)));
  }

  private Path repository() throws IOException {
    var repository = directory.resolve("repository");
    install(repository, "torc", HOME.resolve(POM), ".pom");
    for (var module : MODULES) {
      var artifact = "torc-" + (module.equals("client/shaded") ? "client-shaded" : Path.of(module).getFileName());
      boolean isServer = module.equals("verticles");
      var ending = isServer ? "-embedded.jar" : ".jar";
      var jar = artifact + "-" + VERSION + ending;
      install(repository, artifact, HOME.resolve(module).resolve(POM), ".pom");
      install(repository, artifact, HOME.resolve(module).resolve("target").resolve(jar), ending);
    }
    return repository;
  }

  private static void install(Path repository, String artifact, Path file, String ending) throws IOException {
    var place = Files.createDirectories(repository.resolve("dev/torc").resolve(artifact).resolve(VERSION));
    Files.copy(file, place.resolve(artifact + "-" + VERSION + ending));
  }
}
