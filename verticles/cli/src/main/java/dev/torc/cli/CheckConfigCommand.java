package dev.torc.cli;

import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.config.FileCheck;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints what is wrong in a configuration file, before a restart. */
@Command(name = "check-config", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Prints what is wrong in a configuration file, one line each.", footer = {
        "",
        "The exit code is 0 if a node can start with the file. Environment variables and flags are not checked."})
final class CheckConfigCommand extends Subcommand {

  @Parameters(paramLabel = "FILE", description = "A torc.conf (HOCON).")
  private Path file;

  @Override
  public Integer call() {
    var found = FileCheck.of(file);
    found.errors().forEach(line -> err().println("torc: " + line));
    found.warnings().forEach(line -> err().println("torc: warning: " + line));
    if (!found.errors().isEmpty()) {
      return 1;
    }
    out().println(file + " is valid");
    return 0;
  }
}
