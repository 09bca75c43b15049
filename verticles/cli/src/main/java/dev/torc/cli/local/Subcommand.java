package dev.torc.cli.local;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command of {@code torc} that prints. It returns the exit code. Its writers flush each println and printf. */
public abstract class Subcommand implements Callable<Integer> {
  @Spec
  protected CommandSpec spec;

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
