package dev.torc.cli.remote;

import com.typesafe.config.ConfigFactory;
import dev.torc.verticles.config.file.ConfigException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the nodes of the cluster and the changes in progress. */
@Command(name = "topology", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Shows the changes in progress: nodes that join or leave, and slots that move.",
    subcommands = {TopologyCommand.Cancel.class, TopologyCommand.Pace.class, TopologyCommand.Arrange.class,
        TopologyCommand.Recover.class, TopologyCommand.AcceptLoss.class})
public final class TopologyCommand extends ChangeCommand {
  @Override
  List<String> words() {
    return List.of();
  }

  /** Takes a change back. */
  @Command(name = "cancel", mixinStandardHelpOptions = true, sortOptions = false,
      description = "Takes back the unfinished changes of a node. Slots that have moved return.")
  static final class Cancel extends ChangeCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    private String node;

    @Override
    List<String> words() {
      return List.of("CANCEL", node);
    }
  }

  /** Limits how fast slots move. */
  @Command(name = "pace", mixinStandardHelpOptions = true, sortOptions = false,
      description = "Limits how much each node copies in a second for slots that move.")
  static final class Pace extends ChangeCommand {
    @Parameters(paramLabel = "SIZE", description = "Such as 50MB; 0 for topology.max-bytes-per-second of each node.")
    private String size;

    @Override
    List<String> words() {
      try {
        return List.of("PACE", Long.toString(ConfigFactory.parseString("size = \"" + size + "\"").getBytes("size")));
      } catch (com.typesafe.config.ConfigException wrong) {
        throw new ConfigException("SIZE", size, "a size such as 50MB or 20MiB, or 0");
      }
    }

    @Override
    boolean movesSlots() {
      return false;
    }
  }

  /** Changes the placement. */
  @Command(name = "placement", mixinStandardHelpOptions = true, sortOptions = false,
      description = "Changes how slots are assigned to nodes. Most of the data moves.")
  static final class Arrange extends ChangeCommand {
    @Parameters(paramLabel = "zones|ring", description = "zones needs as many zones as replicas.")
    private String placement;

    @Override
    List<String> words() {
      return List.of("PLACEMENT", placement);
    }
  }

  /** Lets the slots without proof continue. */
  @Command(name = "accept-loss", mixinStandardHelpOptions = true, sortOptions = false,
      description = "Says what is lost, because most replicas of some slots have lost their data. "
          + "With --force these slots continue with what is left.")
  static final class AcceptLoss extends ChangeCommand {
    @Override
    List<String> words() {
      return List.of("ACCEPTLOSS");
    }
  }

  /** Decides without the council. */
  @Command(name = "recover", mixinStandardHelpOptions = true, sortOptions = false,
      description = "Has one node decide alone, because a majority of the council is lost for good. "
          + "The lost nodes must be off. If slots would lose writes, it needs --force.")
  static final class Recover extends ChangeCommand {
    @Option(names = "--lost", paramLabel = "NODE,...",
        description = "The names of the lost nodes. None if all are back, but with empty disks.")
    private String lost;

    @Override
    List<String> words() {
      return lost == null ? List.of("RECOVER") : List.of("RECOVER", lost);
    }
  }
}
