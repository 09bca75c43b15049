package dev.torc.cli.remote;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Has a node give its data to the others and leave. */
@Command(name = "leave", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Has a node give its data to the others. Then the node stops, and is no member any more.")
public final class LeaveCommand extends ChangeCommand {
  @Parameters(paramLabel = "NODE", description = "The name of the node.")
  private String node;

  @Override
  List<String> words() {
    return List.of("LEAVE", node);
  }
}
