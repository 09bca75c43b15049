package dev.torc.cli;

import dev.torc.verticles.config.FileCheck;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints what is wrong in a configuration file, before a restart. */
@Command(name = "check-config", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Prints what is wrong in a configuration file, one line each.", footer = {
        "",
        "The exit code is 0 if a node can start with the file. Environment variables and flags are not checked."})
final class CheckConfigCommand implements Callable<Integer> {

  @Spec
  private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "A torc.conf (HOCON).")
  private Path file;

  @Override
  public Integer call() {
    var found = FileCheck.of(file);
    var err = spec.commandLine().getErr();
    found.errors().forEach(line -> err.println("torc: " + line));
    found.warnings().forEach(line -> err.println("torc: warning: " + line));
    if (!found.errors().isEmpty()) {
      return 1;
    }
    spec.commandLine().getOut().println(file + " is valid");
    return 0;
  }
}
