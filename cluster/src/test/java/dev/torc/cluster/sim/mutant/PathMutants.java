package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.path.CommandPath;
import dev.torc.cluster.path.order.KeyOrder;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/** Nodes that break one rule of the path of commands each. */
final class PathMutants {
  private PathMutants() {}

  /** The commands of a pipeline do not wait for each other. */
  static final class StartsAllAtOnce extends Mutant {
    @Override
    public KeyOrder order(KeyOrder ofConnection) {
      return new KeyOrder();
    }
  }

  /** An ordered command does not first bring the weak writes of its client to a majority. */
  static final class ForgetsWeakWrites extends Mutant {
    @Override
    public ConnectionTerms terms(ConnectionTerms of) {
      return of.write().equals(Optional.of(Level.ONE))
          ? of
          : ConnectionTerms.fresh(of.line()).withIdentity(of.identity()).withLevels(of.read(), of.write());
    }
  }

  /** GET, SET and their relatives are plain, although nothing names a level. */
  static final class IsPlainByDefault extends Mutant {
    @Override
    public CommandPath path(Command command, CommandPath chosen) {
      return switch (command) {
        case DataCommand.Get _,DataCommand.Set _,DataCommand.MGet _,DataCommand.MSet _ ->
          new CommandPath.Plain(false, chosen);
        default -> chosen;
      };
    }
  }

  /** A pop merges, although its row does not allow that. */
  static final class MergesPops extends Mutant {
    @Override
    public CommandPath path(Command command, CommandPath chosen) {
      return BlockingCommand.waits(command) ? CommandPath.Unordered.MERGED : chosen;
    }
  }

  /** A command at QUORUM merges, as one at ONE does. */
  static final class MergesAtAnyLevel extends Mutant {
    @Override
    public CommandPath path(Command command, CommandPath chosen) {
      return command instanceof CollectionCommand ? CommandPath.Unordered.MERGED : chosen;
    }
  }
}
