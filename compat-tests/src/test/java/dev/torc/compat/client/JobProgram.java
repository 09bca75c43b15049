package dev.torc.compat.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Torc;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A program of src/test/programs that does its job twice. In between it prints "half" and waits for a line. Its last
 * line is a summary of both halves. A queue also prints "busy" when its second half has begun.
 */
public final class JobProgram implements UsualJob {
  private static final int SHOWN_ERRORS = 4_000;
  private final String name;
  private final Path errors;
  private final Process process;
  private final BufferedReader output;
  private final BufferedWriter input;
  private boolean isQueue;

  private JobProgram(String name, Path errors, Process process) {
    this.name = name;
    this.errors = errors;
    this.process = process;
    this.output = process.inputReader();
    this.input = process.outputWriter();
  }

  public static JobProgram start(String interpreter, String program, String... arguments) {
    var line = new ArrayList<>(List.of(interpreter, Packages.PROGRAMS.resolve(program).toString()));
    line.addAll(List.of(arguments));
    try {
      var errors = Files.createTempFile(Torc.scratch(), program, ".err");
      return new JobProgram(program, errors, new ProcessBuilder(line).redirectError(errors.toFile()).start());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public JobProgram asQueue() {
    isQueue = true;
    return this;
  }

  @Override
  public void firstHalf() throws IOException {
    expect("half");
  }

  @Override
  public void prepareForDeath() throws IOException {
    if (isQueue) {
      goOn();
      expect("busy");
    }
  }

  private void goOn() throws IOException {
    input.write("\n");
    input.flush();
  }

  private void expect(String expected) throws IOException {
    var line = readLine();
    if (!expected.equals(line)) {
      throw new IOException(name + " printed " + line + errors());
    }
  }

  @Override
  public JsonObject secondHalf() throws IOException {
    if (!isQueue) {
      goOn();
    }
    return new JsonObject(readLine());
  }

  private String readLine() throws IOException {
    var line = output.readLine();
    if (line == null) {
      throw new IOException(name + " ended too early" + errors());
    }
    return line;
  }

  private String errors() throws IOException {
    var text = new String(Files.readAllBytes(errors), UTF_8);
    return ", with these errors:\n" + text.substring(Math.max(0, text.length() - SHOWN_ERRORS));
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
