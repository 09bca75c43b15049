package dev.torc.cli;

import dev.torc.cli.local.Subcommand;
import dev.torc.cli.remote.TargetOptions;
import dev.torc.cli.transfer.export.BackupChoice;
import dev.torc.cli.transfer.export.BackupCopies;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.Restore;
import dev.torc.verticles.config.Seed;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the data directories of a new cluster from the copies of a backup. */
@Command(name = "restore", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Writes the data directories of a new cluster from a backup, or as they were at a moment.", footer = {
        "",
        "The new cluster may have another number of nodes. Start each node with its directory as --data."})
final class RestoreCommand extends Subcommand {
  @Option(names = "--nodes", paramLabel = "HOST:PORT,...", required = true, split = ",",
      description = "The new nodes, with their client ports.")
  private List<String> nodes;

  @Option(names = "--to", paramLabel = "DIR", required = true,
      description = "A new directory. It gets a directory for each node: n1, n2, ...")
  private Path target;

  @Option(names = "--force",
      description = "Restore although acknowledged writes may be missing, or the times of older copies differ.")
  private boolean force;

  @Parameters(arity = "1..*", paramLabel = "COPY",
      description = "The directories that torc backup made, one of each node. Or one target of backups.")
  private List<String> sources;

  @Mixin
  private BackupChoice choice;

  @Mixin
  private TargetOptions targets;

  @Override
  public Integer call() {
    var addresses = addresses();
    choice.check(sources);
    checkTarget();
    try (var copies = BackupCopies.of(sources, choice, targets, target.toAbsolutePath().getParent(), out()::println)) {
      new Restore(copies.directories(), addresses, target, force).run(copies.changes())
          .forEach(node -> out().println(node.directory() + "  for " + node.address().host() + ":"
              + node.address().port() + ", " + node.keys() + " keys"));
      out().println("Move each directory to its machine, as the data directory of the node, and start all nodes.");
      return 0;
    } catch (EngineException | MalformedException failed) {
      throw new StartException(failed.getMessage(), failed);
    } catch (IOException failed) {
      throw new StartException("the backup cannot be stored beside " + target + ": " + failed, failed);
    }
  }

  /** It precedes the download, which may take hours. */
  private void checkTarget() {
    try {
      Restore.checkTarget(target);
    } catch (IOException failed) {
      throw new StartException(target + " cannot be written: " + failed, failed);
    }
  }

  private List<Seed> addresses() {
    var addresses = new ArrayList<Seed>();
    for (var text : nodes) {
      var address = address(text);
      if (addresses.contains(address)) {
        throw new ConfigException("--nodes", text, "each node once");
      }
      addresses.add(address);
    }
    return addresses;
  }

  private static Seed address(String text) {
    try {
      return Seed.parse(text);
    } catch (ConfigException wrong) {
      throw new ConfigException("--nodes", text, Seed.ALLOWED);
    }
  }
}
