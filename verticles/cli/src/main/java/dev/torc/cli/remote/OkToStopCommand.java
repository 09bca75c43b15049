package dev.torc.cli.remote;

import dev.torc.cli.local.Subcommand;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Asks whether nodes can stop without harm, for the scripts of restarts and upgrades. */
@Command(name = "ok-to-stop", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Says whether nodes can stop now, so that each key keeps a majority of current replicas.",
    footer = {"", "The exit code is 0 only if they can."})
public final class OkToStopCommand extends Subcommand {
  private static final long LOOK_MILLIS = 250;
  private static final String NOT_NOW = "TRYAGAIN ";

  @Parameters(paramLabel = "NODE", arity = "1..*", description = "The names of the nodes that would stop together.")
  private List<String> names;

  @Option(names = "--wait", description = "Waits until they can, and prints each new reason.")
  private boolean waits;

  @Mixin
  private AskedNode node;

  @Override
  public Integer call() throws InterruptedException {
    for (var printed = "";; Thread.sleep(LOOK_MILLIS)) {
      var harm = harm();
      var line = String.join(", ", names) + harm.map(why -> " cannot stop: " + why).orElse(" can stop.");
      if (!line.equals(printed)) {
        printed = line;
        out().println(line);
      }
      if (harm.isEmpty() || !waits) {
        return harm.isEmpty() ? 0 : 1;
      }
    }
  }

  /** During a rolling restart, the node that is asked may itself be starting. */
  private Optional<String> harm() {
    try {
      node.answer(NodeQuery.ANSWER_MILLIS,
          query -> query.text(List.of("KV.TOPOLOGY", "CANSTOP", String.join(",", names))));
      return Optional.empty();
    } catch (StartException refused) {
      if (refused.getMessage().startsWith(NOT_NOW) || (waits && refused.getCause() instanceof IOException)) {
        return Optional.of(refused.getMessage().replace(NOT_NOW, ""));
      }
      throw refused;
    }
  }
}
