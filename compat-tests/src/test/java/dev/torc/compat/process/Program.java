package dev.torc.compat.process;

import dev.torc.cluster.environment.Requirement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A process that has run to its end, with its output. */
public record Program(int exit, String out, String err) {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  /** @param input is passed to the process, which then sees the end of its input */
  public static Program run(List<String> line, Map<String, String> environment, byte[] input) {
    return run(line, environment, input, LIMIT);
  }

  public static Program run(List<String> line, Map<String, String> environment, byte[] input, Duration limit) {
    try {
      Path err = Files.createTempFile(Torc.scratch(), "program", ".err");
      Path out = Files.createTempFile(Torc.scratch(), "program", ".out");
      var builder = new ProcessBuilder(line).redirectError(err.toFile()).redirectOutput(out.toFile());
      builder.environment().putAll(environment);
      Process process = builder.start();
      try (var stdin = process.getOutputStream()) {
        stdin.write(input);
      } catch (IOException endedEarly) {
        // The output of the process shows the reason.
      }
      await(line, process, limit);
      var ended = new Program(process.exitValue(), Files.readString(out), Files.readString(err));
      Files.delete(out);
      Files.delete(err);
      return ended;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public static Program run(String... line) {
    return run(List.of(line), Map.of(), new byte[0]);
  }

  private static void await(List<String> line, Process process, Duration limit) {
    try {
      if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
        kill(process).waitFor();
        throw new AssertionError("did not end within " + limit.toSeconds() + " s: " + line);
      }
    } catch (InterruptedException interrupted) {
      kill(process);
      throw new IllegalStateException(interrupted);
    }
  }

  /** Also its children, whose ports later tests need. */
  private static Process kill(Process process) {
    var children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    return process;
  }

  /** The test needs this program: {@link Requirement}. */
  public static void assumeInstalled(String program, String debianPackage) {
    Requirement.check(isInstalled(program),
        "no " + program + "; install it (Debian: apt install " + debianPackage + ")");
  }

  public static String fetched(String folder, String name) {
    var program = Path.of("servers", folder, "bin", name).toAbsolutePath();
    Requirement.check(Files.isExecutable(program), "no " + program + "; run compat-tests/servers/fetch");
    return program.toString();
  }

  public static boolean isInstalled(String program) {
    return Arrays.stream(System.getenv("PATH").split(":"))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  /** The whole output. */
  public String text() {
    return out + err;
  }

  public List<String> lines() {
    return new ArrayList<>(text().lines().filter(line -> !line.isBlank()).toList());
  }
}
