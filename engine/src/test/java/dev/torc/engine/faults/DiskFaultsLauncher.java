package dev.torc.engine.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.cluster.environment.TestSize;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Starts {@link DiskFaults} in a process with the preloaded disk. */
abstract class DiskFaultsLauncher {
  static final String CLASS_PATH = System.getProperty("surefire.test.class.path",
      System.getProperty("java.class.path"));
  static final String FAILED = "FAILED ";

  @TempDir
  private static Path library;

  @TempDir
  Path directory;

  @BeforeAll
  static void compileTheDisk() throws Exception {
    Requirement.check(Stream.of(System.getenv("PATH").split(":")).anyMatch(it -> Files.exists(Path.of(it, "gcc"))),
        "no gcc; install it (Debian: apt install gcc libc6-dev)");
    var gcc = new ProcessBuilder("gcc", "-O2", "-Wall", "-Werror", "-shared", "-fPIC", "-o",
        library.resolve("filestops.so").toString(), "src/test/resources/native/filestops.c").redirectErrorStream(true)
        .start();
    var text = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(gcc.waitFor()).as(text).isZero();
  }

  Process start(String classPath, int perGroup, long seed, String groups, int replicas) throws IOException {
    var java = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED", "-Xmx512m", "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=" + TestSize.of(1, 4), "-cp", classPath,
        DiskFaults.class.getName(), Integer.toString(perGroup), Long.toString(seed), groups,
        Integer.toString(replicas));
    java.environment().put("LD_PRELOAD", library.resolve("filestops.so").toString());
    java.environment().put("DISK_ROOT",
        Files.createDirectory(directory.resolve("r" + replicas)).toRealPath().toString());
    return java.redirectErrorStream(true).start();
  }
}
