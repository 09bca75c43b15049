package dev.torc.compat.bench;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process of {@code deploy/bench/run steady}, with the directory of its output and its nodes. */
record SteadyRun(Process process, Path directory) implements AutoCloseable {
  /** @param options separated by spaces */
  static SteadyRun start(String options) throws IOException {
    Program.assumeInstalled("node", "nodejs");
    Requirement.check(Files.isDirectory(Packages.PROGRAMS.resolve("node_modules/bullmq")),
        "no BullMQ; run npm ci --prefix compat-tests/src/test/programs");
    var directory = Files.createTempDirectory(Torc.scratch(), "steady");
    var line = new ArrayList<>(List.of(Path.of(Torc.script()).resolveSibling("bench/run").toString(), "steady"));
    line.addAll(List.of(options.split(" ")));
    var builder = new ProcessBuilder(line).directory(directory.toFile())
        .redirectOutput(directory.resolve("out").toFile()).redirectError(directory.resolve("err").toFile());
    builder.environment().putAll(Torc.environment());
    builder.environment().put("TMPDIR", directory.toString());
    return new SteadyRun(builder.start(), directory);
  }

  String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  Program awaitEnd() throws IOException, InterruptedException {
    return new Program(process.waitFor(), read("out"), read("err"));
  }

  /** Ends the load early, and waits for the final checks. */
  Program finish() throws IOException, InterruptedException {
    Torc.signal("USR2", process.pid());
    return awaitEnd();
  }

  @Override
  public void close() {
    var children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
