package dev.torc.cluster.path;

/** The path of one command, with all that may change it later. {@link Paths#choose} gives it. */
public sealed interface CommandPath {
  /**
   * A read or a write at a quorum for each key.
   *
   * @param mayJoin whether it becomes {@link Ordered#ELSE_PLAIN} if it waits between two ordered commands
   * @param onHash takes over if a read finds a hash. Only its fields show whether all of them have expired
   */
  record Plain(boolean mayJoin, CommandPath onHash) implements CommandPath {}

  /** A program in the line of its connection. Nothing of a refused program was applied, so another path may follow. */
  enum Ordered implements CommandPath {
    ONLY,
    /** After any refusal, the command is plain. */
    ELSE_PLAIN,
    /** If it is refused because a majority cannot be reached, the command is merged. */
    ELSE_MERGED
  }

  enum Unordered implements CommandPath {
    /** Executed at the client's node, and written like a plain write. */
    MERGED,
    /** The command uses no key, or makes its own requests as KV.GET and SCAN do. */
    OWN
  }

  default boolean mayJoin() {
    return false;
  }

  /** The path of a command that starts in a run of ordered ones. */
  default CommandPath inRun() {
    return mayJoin() ? Ordered.ELSE_PLAIN : this;
  }
}
