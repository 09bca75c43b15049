package dev.torc.cluster.quorum.requirement;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Resolves the {@link Requirement} of a key. The first of these that sets a level decides: the request, its connection,
 * the policy of the key's prefix, the configuration. The strong mode of a policy takes precedence over its levels. A
 * level that none of them sets is {@code SLOPPY}. Any thread may call it.
 */
public final class Requirements {
  private final Requirement configured;
  private final long maxTimeoutMillis;
  private final Supplier<PolicyTable> policies;

  /**
   * @param maxTimeoutMillis the greatest timeout; a longer one is reduced to it, because other timeouts rely on that
   *   limit
   */
  public Requirements(DefaultLevels levels, long maxTimeoutMillis, Supplier<PolicyTable> policies) {
    this.configured = new Requirement(new Terms(levels.namedRead().orElse(Level.SLOPPY), 0, 0),
        new Terms(levels.namedWrite().orElse(Level.SLOPPY), 0, 0), Conflict.SIBLINGS, Mode.NORMAL, levels.isAuto());
    this.maxTimeoutMillis = maxTimeoutMillis;
    this.policies = policies;
  }

  public PolicyTable policies() {
    return policies.get();
  }

  public long maxTimeoutMillis() {
    return maxTimeoutMillis;
  }

  @SuppressWarnings("ReferenceEquality")
  public Requirement of(Bytes key, ChosenLevels chosen) {
    var policy = policies.get().resolve(key);
    boolean isChosen = chosen.read().isPresent() || chosen.write().isPresent();
    if (policy == Policy.NONE && !isChosen) {
      return configured;
    }
    var mode = policy.mode().orElse(Mode.NORMAL);
    var read = mode == Mode.STRONG ? Level.STRONG : policy.read().orElse(configured.read().level());
    var write = mode == Mode.STRONG ? Level.STRONG : policy.write().orElse(configured.write().level());
    int replicas = policy.replicas().orElse(0);
    var conflict = policy.conflict().orElse(Conflict.SIBLINGS);
    boolean isAuto = configured.isAuto() && !isChosen && policy.isAuto();
    return new Requirement(new Terms(chosen.read().orElse(read), replicas, 0),
        new Terms(chosen.write().orElse(write), replicas, 0), conflict, mode, isAuto);
  }

  /**
   * Whether listings and counts of keys are {@code STRONG}. No policy changes that, because they cover all prefixes.
   */
  public boolean listsStrongly(ChosenLevels chosen) {
    return (configured.isAuto() && chosen.read().isEmpty() && chosen.write().isEmpty())
        || Level.STRONG.equals(chosen.read().orElse(configured.read().level()));
  }

  /** Whether each key {@linkplain Requirement#isAuto is auto} on a connection that names no level. */
  public boolean isAutoForAllKeys() {
    return configured.isAuto() && policies.get().isAuto();
  }

  /** N; 0 is the ring's. */
  public int replicas(Key key) {
    return policies.get().resolve(key.name()).replicas().orElse(0);
  }

  /** A read that Torc makes for itself, outside any session. */
  public Request.Read read(Key key, Level level, Selected selected) {
    var requirement = of(key.bytes(), ChosenLevels.NONE);
    return new Request.Read(key, requirement.at(level), ReadBound.of(requirement.latestOnly()), selected);
  }

  /** Such a write. It supersedes what its coordinator holds. */
  public Request.Write write(Key key, Content content, Level level) {
    var requirement = of(key.bytes(), ChosenLevels.NONE);
    return new Request.Write(key, content, false,
        new Causality(Optional.empty(), Context.NOTHING, requirement.latestOnly()), requirement.at(level));
  }

  /** Each N that a key has which may match the pattern. 0 is the ring's. */
  public List<Integer> replicaCounts(Optional<Glob> pattern) {
    var table = policies.get();
    var literal = pattern.map(Glob::literalPrefix).orElse(Bytes.EMPTY);
    var counts = new TreeSet<>(List.of(table.resolve(literal).replicas().orElse(0)));
    var matcher = new GlobMatcher();
    for (var entry : table.said()) {
      var replicas = entry.policy().orElseThrow().replicas();
      if (replicas.isPresent() && entry.prefix().size() > literal.size()
          && (pattern.isEmpty() || matcher.mayMatchAfter(pattern.get(), entry.prefix()))) {
        counts.add(replicas.getAsInt());
      }
    }
    return List.copyOf(counts);
  }

  /** Whether some key may need more than a majority with these levels. */
  public boolean mayExceedMajority(ChosenLevels chosen) {
    return mayExceedMajority(chosen.read().orElse(configured.read().level()))
        || mayExceedMajority(chosen.write().orElse(configured.write().level()))
        || (!policies.get().levels().isEmpty()
            && policies.get().levels().stream().anyMatch(Requirements::mayExceedMajority));
  }

  /** A read of one replica may need the confirmation of a write to an even number of them. */
  private static boolean mayExceedMajority(Level level) {
    return !Level.SLOPPY.equals(level) && !Level.QUORUM.equals(level) && !Level.STRONG.equals(level);
  }
}
