package dev.torc.cli.node;

import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs a new node that joins a cluster. For a node that is a member already, it does the same as {@code server}. */
@Command(name = "join", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Adds a new node to a cluster, and runs it in the foreground until SIGTERM or Ctrl-C.", footer = {
        "",
        "The node takes over its part of the data while clients use the cluster. If it is stopped meanwhile,",
        "the same command continues."})
public final class JoinCommand extends NodeCommand {
  public JoinCommand(NodeStarter starter, Map<String, String> environment) {
    super(starter, environment);
  }

  @Parameters(index = "0", paramLabel = "HOST:PORT", description = ANY_MEMBER)
  void cluster(String value) {
    joinThrough(value);
  }
}
