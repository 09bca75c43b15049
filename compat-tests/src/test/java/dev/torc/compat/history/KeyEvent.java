package dev.torc.compat.history;

import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import java.util.List;
import java.util.Optional;

/** A client's call to one key, with its answer. Times are nanoseconds on the clock of this process. */
public sealed interface KeyEvent {
  /** The end of a call without an answer. It may take effect at any time. */
  long NEVER = Long.MAX_VALUE;

  LevelGuarantee level();

  long invoked();

  long returned();

  /**
   * KV.SET or KV.DEL.
   *
   * @param node the node that was asked
   * @param value differs from that of every other write; empty for a deletion
   * @param given the context of the command; if empty, the write supersedes what its coordinator holds
   * @param after the context of the answer, which covers the write and all that it superseded; empty if the outcome is
   *   unknown
   */
  record Write(int client, int node, LevelGuarantee level, Optional<String> value, Optional<Context> given,
      long invoked,
      long returned, Optional<Context> after) implements KeyEvent {
    public Write {
      if (after.isEmpty() != (returned == NEVER)) {
        throw new IllegalArgumentException("a write returns exactly if it was acknowledged");
      }
    }

    boolean isAcknowledged() { return after.isPresent(); }

    /** The dot of an acknowledged write. It is later than everything that the write has seen. */
    Dot dot() {
      return after.orElseThrow().dot().orElseGet(() -> after.get().version().greatest());
    }

    /**
     * Whether this write was meant to replace the other one. With a context, it replaces only what that context had
     * seen. The answer of the coordinator does not count, because the coordinator may have lost the other write.
     */
    boolean supersedes(Dot other) {
      return given.isPresent() ? given.get().covers(other) : hasReplaced(other);
    }

    /** Whether the other write cannot be a sibling of this one any more. */
    boolean hasReplaced(Dot other) {
      return after.isPresent() && after.get().covers(other) && !other.equals(dot());
    }
  }

  /**
   * KV.GET.
   *
   * @param siblings their values; an empty value is a deletion. The list is empty if there are only deletions
   */
  record Read(int client, LevelGuarantee level, long invoked, long returned, Context seen,
      List<Optional<String>> siblings)
      implements
        KeyEvent {
    public Read {
      siblings = List.copyOf(siblings);
    }

    /** Whether this value is among the siblings, or may be. A deletion may be there if no sibling is shown. */
    boolean shows(Optional<String> value) {
      return siblings.contains(value) || value.isEmpty() && siblings.isEmpty();
    }
  }
}
