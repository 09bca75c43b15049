package dev.torc.cli.remote;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Removes a node that is gone for good. */
@Command(name = "remove", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Removes a node that is gone for good. The others make new copies of what it held.")
public final class RemoveCommand extends ChangeCommand {
  @Parameters(paramLabel = "NODE", description = "The name of the node.")
  private String node;

  @Override
  List<String> words() {
    return List.of("REMOVE", node);
  }
}
