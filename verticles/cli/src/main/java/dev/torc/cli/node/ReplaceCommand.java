package dev.torc.cli.node;

import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs a new node that takes the place of one that is gone for good. */
@Command(name = "replace", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Adds a new node in the place of one that is gone for good, and runs it in the foreground.",
    footer = {
        "",
        "The other replicas give it all that the lost node held. If it is stopped meanwhile, the same command",
        "continues."})
public final class ReplaceCommand extends NodeCommand {
  public ReplaceCommand(NodeStarter starter, Map<String, String> environment) {
    super(starter, environment);
  }

  @Parameters(index = "0", paramLabel = "NODE", description = "The name of the lost node.")
  void lost(String value) {
    set("torc.topology.replaces", value);
  }

  @Parameters(index = "1", paramLabel = "HOST:PORT", description = ANY_MEMBER)
  void cluster(String value) {
    joinThrough(value);
  }
}
