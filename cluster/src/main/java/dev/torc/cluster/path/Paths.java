package dev.torc.cluster.path;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.path.CommandPath.Ordered;
import dev.torc.cluster.path.CommandPath.Unordered;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.Levels;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.cluster.policy.Policy;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.spec.CommandSpec;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the path of each command, once. The choice follows from the command's row in the table, and from the levels
 * and policies of its keys.
 */
public final class Paths {
  /** A plain command with more keys is sent in parts, so it joins no ordered request. */
  private static final int MOST_JOINING_KEYS = 128;

  private final KeyRequests requests;
  private final Levels levels;

  /** What the levels of all keys of a command demand together. */
  private final class Demands {
    private boolean isStrong;
    private boolean includesMajority = true;
    private boolean mayLackMajority = true;
    /** Whether each key has a level without a majority, or the mode MERGE. A command that writes may also read. */
    private boolean prefersMerging = true;

    private void add(Policy policy, boolean onlyReads, ConnectionTerms by) {
      var read = levels.read(policy, by);
      var terms = onlyReads ? read : levels.write(policy, by);
      var level = terms.level();
      int replicas = requests.replicas(terms);
      boolean isMajority = !level.isLocal() && !Level.ANY.equals(level) && 2 * level.required(replicas) > replicas;
      isStrong |= Level.STRONG.equals(level);
      includesMajority &= isMajority;
      mayLackMajority &= level.countsHints() || !isMajority;
      prefersMerging &= (!isMajority || policy.mode().orElse(Mode.NORMAL) == Mode.MERGE)
          && !Level.STRONG.equals(read.level());
    }
  }

  public Paths(KeyRequests requests) {
    this.requests = requests;
    this.levels = requests.levels();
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
    boolean counts = command instanceof StrongCommand.Add add && levels.counts(add.key());
    if (!isPlain(command) && !counts && !row.merges(command)) {
      return Ordered.ONLY;
    }
    var keys = command.keys();
    var policies = levels.policies();
    var demands = new Demands();
    for (int i = 0; i < keys.size(); i++) {
      demands.add(policies.resolve(keys.get(i)), command.onlyReads(), by);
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
        || (command.access() != Access.READ && policies.events().sends('n'));
    // A command with an id has a line of its own, so it joins no run.
    return mayJoin && needsPast
        ? Ordered.ELSE_PLAIN
        : new CommandPath.Plain(mayJoin && by.requestId().isEmpty(), merges ? Unordered.MERGED : Ordered.ELSE_PLAIN);
  }

  /** Whether an executor of the former release could get the command, and would not know it. */
  public boolean needsUpgrade(Command command) {
    boolean isNew = command instanceof StrongCommand.MSetEx || command instanceof StreamCommand.DelEach
        || (command instanceof StreamCommand.Add add && add.trimming().references().isPresent())
        || (command instanceof StreamCommand.Trim trim && trim.trimming().references().isPresent());
    return isNew && requests.format() <= Format.THIRD;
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

  /** The level of an ordered request: QUORUM, unless a key needs further replicas. */
  public Level level(List<Key> keys, boolean onlyReads, ConnectionTerms by) {
    Level needed = Level.QUORUM;
    for (int i = 0; i < keys.size(); i++) {
      var key = keys.get(i).bytes();
      var terms = onlyReads ? levels.read(key, by) : levels.write(key, by);
      int replicas = requests.replicas(terms);
      if (Level.EACH_QUORUM.equals(terms.level()) || (terms.level().isLocal() && !onlyReads)
          || terms.level().required(replicas) > Level.QUORUM.required(replicas)) {
        needed = stricter(needed, terms.level());
      }
    }
    return needed;
  }

  private static Level stricter(Level one, Level other) {
    if (Level.QUORUM.equals(one) || one.equals(other)) {
      return other;
    }
    return Stream.of(one, other).allMatch(it -> it.isLocal() || Level.EACH_QUORUM.equals(it))
        ? Level.EACH_QUORUM
        : Level.ALL;
  }
}
