package dev.torc.cli.remote;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Gives a node another share of the data. */
@Command(name = "weight", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Gives a node another share of the data. With weight 2 it holds twice as much as with 1.")
public final class WeightCommand extends ChangeCommand {
  @Parameters(index = "0", paramLabel = "NODE", description = "The name of the node.")
  private String node;

  @Parameters(index = "1", paramLabel = "WEIGHT", description = "1 to 16.")
  private String weight;

  @Override
  List<String> words() {
    return List.of("WEIGHT", node, weight);
  }
}
