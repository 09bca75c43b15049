package dev.torc.cluster.path.request;

import dev.torc.cluster.message.Terms;
import dev.torc.cluster.policy.Policy;
import dev.torc.cluster.policy.PolicyTable;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the level of a request. The first of these that sets a level decides: the request, its connection, the policy
 * of the key's prefix, the configuration. The strong mode of a policy takes precedence over its levels. If only the
 * configuration sets a level, the returned object is always the same one.
 */
public final class Levels {
  private static final Terms ONE = Terms.of(Level.ONE);
  private static final Terms STRONG = Terms.of(Level.STRONG);

  private final Terms read;
  private final Terms write;
  private final long maxTimeoutMillis;
  private final Supplier<PolicyTable> policies;

  /**
   * @param maxTimeoutMillis the greatest timeout; a longer one is reduced to it, because other timeouts rely on that
   *   limit
   */
  public Levels(Level read, Level write, long maxTimeoutMillis, Supplier<PolicyTable> policies) {
    this.read = Terms.of(read);
    this.write = Terms.of(write);
    this.maxTimeoutMillis = maxTimeoutMillis;
    this.policies = policies;
  }

  public PolicyTable policies() {
    return policies.get();
  }

  public Terms read(Bytes key, ConnectionTerms by) {
    return read(policies.get().resolve(key), by);
  }

  public Terms read(Policy policy, ConnectionTerms by) {
    if (policy != Policy.NONE) {
      return terms(policy, by.readLevel(), policy.read().orElse(read.level()));
    }
    return by.read().isPresent() ? Terms.of(by.read().get()) : by.readOnly() ? ONE : read;
  }

  public Terms write(Bytes key, ConnectionTerms by) {
    return write(policies.get().resolve(key), by);
  }

  public Terms write(Policy policy, ConnectionTerms by) {
    if (policy != Policy.NONE) {
      return terms(policy, by.write(), policy.write().orElse(write.level()));
    }
    return by.write().isPresent() ? Terms.of(by.write().get()) : write;
  }

  private static Terms terms(Policy policy, Optional<Level> ofConnection, Level ofPrefix) {
    boolean strong = policy.mode().orElse(Mode.NORMAL) == Mode.STRONG;
    return new Terms(ofConnection.orElse(strong ? Level.STRONG : ofPrefix), policy.replicas().orElse(0), 0);
  }

  /** The terms of a command that is strong whatever the levels are. */
  public Terms strong(Bytes key) {
    var replicas = policies.get().resolve(key).replicas();
    return replicas.isEmpty() ? STRONG : new Terms(Level.STRONG, replicas.getAsInt(), 0);
  }

  /** Whether only the latest of the concurrent values of a key is kept. */
  public boolean latestOnly(Bytes key) {
    var policy = policies.get().resolve(key);
    return policy != Policy.NONE && policy.conflict().isPresent() && policy.conflict().get() == Conflict.LATEST;
  }

  long maxTimeoutMillis() {
    return maxTimeoutMillis;
  }

  /** Whether the increments of a key are ordinary writes, which merge. */
  public boolean counts(Bytes key) {
    return policies.get().resolve(key).conflict().filter(Conflict.COUNTER::equals).isPresent();
  }

  /** @param timeoutMillis 0 for the configured one */
  public Terms read(Bytes key, Optional<Level> asked, long timeoutMillis, ConnectionTerms by) {
    return with(read(key, by), asked, timeoutMillis);
  }

  public Terms write(Bytes key, Optional<Level> asked, long timeoutMillis, ConnectionTerms by) {
    return with(write(key, by), asked, timeoutMillis);
  }

  private Terms with(Terms otherwise, Optional<Level> asked, long timeoutMillis) {
    return new Terms(asked.orElse(otherwise.level()), otherwise.replicas(), Math.min(timeoutMillis, maxTimeoutMillis));
  }
}
