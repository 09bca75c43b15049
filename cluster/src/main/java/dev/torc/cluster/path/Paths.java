package dev.torc.cluster.path;

import dev.torc.cluster.path.CommandPath.Ordered;
import dev.torc.cluster.path.CommandPath.Unordered;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.cluster.quorum.requirement.Requirement;
import dev.torc.commands.program.ProgramLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;

/**
 * Chooses the path of each command, once. The choice follows from the command's row in the table, and from the levels
 * and policies of its keys.
 */
public record Paths(KeyRequests requests) {
  /** A plain command with more keys is sent in parts, so it joins no ordered request. */
  private static final int MOST_JOINING_KEYS = 128;

  /** What the levels of all keys of a command demand together. */
  private final class Demands {
    private boolean isStrong;
    private boolean includesMajority = true;
    private boolean mayLackMajority = true;
    /** Whether each key has a level without a majority, or the mode MERGE. A command that writes may also read. */
    private boolean prefersMerging = true;

    private void add(Requirement requirement, boolean onlyReads) {
      var read = requirement.read();
      var terms = onlyReads ? read : requirement.write();
      var level = terms.level();
      int replicas = requests.replicas(terms);
      boolean isMajority = !level.isLocal() && !Level.ANY.equals(level) && 2 * level.required(replicas) > replicas;
      isStrong |= requirement.isAuto() || Level.STRONG.equals(level);
      includesMajority &= isMajority;
      mayLackMajority &= level.countsHints() || !isMajority;
      prefersMerging &= (!isMajority || requirement.mode() == Mode.MERGE)
          && !Level.STRONG.equals(read.level());
    }
  }

  /** The row is null for an unknown command. */
  public CommandPath choose(CommandSpec row, Command command, ConnectionTerms by) {
    if (by.requestId().filter(RequestId::orders).isPresent() || ProgramSteps.isCall(command)
        || (command instanceof TransactionCommand.Exec exec && ProgramSteps.isOrdered(exec, by))) {
      return Ordered.ONLY;
    }
    if (!isOnKeys(command)) {
      return Unordered.OWN;
    }
    boolean counts = command instanceof StrongCommand.Add add && requests.requirement(add.key(), by).counts();
    if (!isPlain(command) && !counts && !row.merges(command)) {
      return Ordered.ONLY;
    }
    var keys = command.keys();

    var demands = new Demands();
    for (int i = 0; i < keys.size() && !demands.isStrong; i++) {
      demands.add(requests.requirement(keys.get(i), by), command.onlyReads());
    }
    if (demands.isStrong) {
      return Ordered.ONLY;
    }
    boolean merges = demands.prefersMerging;
    if (!isPlain(command) && !counts) {
      return merges ? Unordered.MERGED : demands.mayLackMajority ? Ordered.ELSE_MERGED : Ordered.ONLY;
    }
    boolean mayJoin = !counts && demands.includesMajority && keys.size() <= MOST_JOINING_KEYS;
    // A plain write knows neither the expiry of its key, nor whether the key is new.
    boolean needsPast = (command instanceof DataCommand.Set set && set.expiry() instanceof Expiry.KeepTtl)
        || (command.access() != Access.READ && requests.requirements().policies().events().sends('n'));
    boolean mayBeOrdered = !counts && demands.includesMajority && keys.size() <= ProgramLimits.MOST_ELEMENTS_ALONE;
    // A command with an id has a line of its own, so it joins no run.
    return mayBeOrdered && needsPast
        ? Ordered.ELSE_PLAIN
        : new CommandPath.Plain(mayJoin && by.requestId().isEmpty(), merges ? Unordered.MERGED : Ordered.ELSE_PLAIN);
  }

  /** Whether it is a single command that the interpreter runs on the keys that it names. */
  public static boolean isOnKeys(Command command) {
    return command instanceof DataCommand || command instanceof CollectionCommand
        || (command instanceof StrongCommand && !(command instanceof StrongCommand.KvCas));
  }

  private static boolean isPlain(Command command) {
    return command instanceof DataCommand.Get || command instanceof DataCommand.Set
        || command instanceof DataCommand.MGet || command instanceof DataCommand.MSet
        || command instanceof DataCommand.Exists;
  }

  /**
   * Whether the command's effect does not depend on what its keys hold, but for its reply and their types. It then
   * needs no more replicas for its reads than for its writes.
   */
  static boolean isBlind(Command command, List<Bytes> words) {
    return !command.onlyReads() && (isPlain(command) || command instanceof DataCommand.Del
        || (command.keys().size() == 1 && CommandTable.find(words).merges(command)));
  }
}
