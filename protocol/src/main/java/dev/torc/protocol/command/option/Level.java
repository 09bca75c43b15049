package dev.torc.protocol.command.option;

import java.util.Locale;

/**
 * The number of a key's replicas that must answer a request. Written as {@code one}, {@code quorum}, {@code all},
 * {@code sloppy}, {@code any}, {@code local_quorum}, {@code each_quorum}, {@code strong}, or a count.
 */
public sealed interface Level {
  Level ONE = Named.ONE;
  Level QUORUM = Named.QUORUM;
  Level ALL = Named.ALL;
  Level SLOPPY = Named.SLOPPY;
  Level ANY = Named.ANY;
  Level LOCAL_QUORUM = Named.LOCAL_QUORUM;
  Level EACH_QUORUM = Named.EACH_QUORUM;
  Level STRONG = Named.STRONG;

  /**
   * The number of replicas that must answer. If it exceeds {@code replicas}, the level cannot be reached.
   *
   * @param replicas all of them, or those of one data centre if the level counts by data centres
   */
  int required(int replicas);

  /** Whether only replicas in the coordinator's data centre count. */
  boolean isLocal();

  /** Whether the answer of a fallback counts. A fallback holds a hint for a replica that cannot be reached. */
  boolean countsHints();

  /** The levels that have a name. */
  enum Named implements Level {
    ONE,
    /** More than half of the replicas, so that any two quorums overlap. */
    QUORUM,
    ALL,
    /**
     * As many answers as for a quorum, but fallbacks count too. The fallbacks are the next nodes on the ring. With all
     * replicas up it equals {@link #QUORUM}. Otherwise two such quorums may not overlap.
     */
    SLOPPY,
    /** For writes: one node, which may be a replica or a fallback. */
    ANY,
    /** More than half of the replicas in the coordinator's data centre. */
    LOCAL_QUORUM,
    /** More than half of the replicas in each data centre that has any. A majority of each is one of all. */
    EACH_QUORUM,
    /** Linearizable: a majority of the replicas agrees on the order of these operations. */
    STRONG;

    private final String word = name().toLowerCase(Locale.ROOT);

    @Override
    public int required(int replicas) {
      return switch (this) {
        case ONE, ANY -> 1;
        case QUORUM, SLOPPY, LOCAL_QUORUM, EACH_QUORUM, STRONG -> replicas / 2 + 1;
        case ALL -> replicas;
      };
    }

    @Override
    public boolean isLocal() { return this == LOCAL_QUORUM; }

    @Override
    public boolean countsHints() {
      return this == SLOPPY || this == ANY;
    }

    @Override
    public String toString() {
      return word;
    }
  }

  /** @param count the number of replicas, at least one */
  record Count(int count) implements Level {
    public Count {
      if (count < 1) {
        throw new IllegalArgumentException("a level of " + count + ", allowed is 1 and more");
      }
    }

    @Override
    public int required(int replicas) {
      return count;
    }

    @Override
    public boolean isLocal() { return false; }

    @Override
    public boolean countsHints() {
      return false;
    }

    @Override
    public String toString() {
      return Integer.toString(count);
    }
  }

  /**
   * Parses the form of {@link #toString()}, in either case.
   *
   * @throws IllegalArgumentException whose message names the allowed values
   */
  static Level parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "one" -> ONE;
      case "quorum" -> QUORUM;
      case "all" -> ALL;
      case "sloppy" -> SLOPPY;
      case "any" -> ANY;
      case "local_quorum" -> LOCAL_QUORUM;
      case "each_quorum" -> EACH_QUORUM;
      case "strong" -> STRONG;
      default -> {
        if (!text.matches("[1-9][0-9]{0,3}")) {
          throw new IllegalArgumentException(
              "'" + text
                  + "' is not a level; allowed: one, quorum, all, sloppy, any, local_quorum, each_quorum, strong, or a "
                  + "count");
        }
        yield new Count(Integer.parseInt(text));
      }
    };
  }
}
