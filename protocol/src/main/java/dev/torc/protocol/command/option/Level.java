package dev.torc.protocol.command.option;

import java.util.Locale;

/**
 * The number of a key's replicas that must answer a request. Written as {@code one}, {@code quorum}, {@code all},
 * {@code sloppy}, {@code any}, {@code local_quorum}, {@code each_quorum}, {@code strong}, or a count.
 */
public sealed interface Level {
  Level ONE = new One();
  Level QUORUM = new Quorum();
  Level ALL = new All();
  Level SLOPPY = new Sloppy();
  Level ANY = new Any();
  Level LOCAL_QUORUM = new LocalQuorum();
  Level EACH_QUORUM = new EachQuorum();
  Level STRONG = new Strong();

  /** The number of replicas that must answer. If it exceeds {@code replicas}, the level cannot be reached. */
  int required(int replicas);

  /** Whether only replicas in the coordinator's data centre count. */
  default boolean isLocal() { return false; }

  /** Whether the answer of a fallback counts. A fallback holds a hint for a replica that cannot be reached. */
  default boolean countsHints() {
    return false;
  }

  record One() implements Level {
    @Override
    public int required(int replicas) {
      return 1;
    }

    @Override
    public String toString() {
      return "one";
    }
  }

  /** More than half of the replicas, so that any two quorums overlap. */
  record Quorum() implements Level {
    @Override
    public int required(int replicas) {
      return replicas / 2 + 1;
    }

    @Override
    public String toString() {
      return "quorum";
    }
  }

  record All() implements Level {
    @Override
    public int required(int replicas) {
      return replicas;
    }

    @Override
    public String toString() {
      return "all";
    }
  }

  /**
   * As many answers as for a quorum, but fallbacks count too. The fallbacks are the next nodes on the ring. With all
   * replicas up it equals {@link Quorum}. Otherwise two such quorums may not overlap.
   */
  record Sloppy() implements Level {
    @Override
    public int required(int replicas) {
      return replicas / 2 + 1;
    }

    @Override
    public boolean countsHints() {
      return true;
    }

    @Override
    public String toString() {
      return "sloppy";
    }
  }

  /** For writes: one node, which may be a replica or a fallback. */
  record Any() implements Level {
    @Override
    public int required(int replicas) {
      return 1;
    }

    @Override
    public boolean countsHints() {
      return true;
    }

    @Override
    public String toString() {
      return "any";
    }
  }

  /** More than half of the replicas in the coordinator's data centre. */
  record LocalQuorum() implements Level {
    /** @param replicas the number of replicas in the data centre */
    @Override
    public int required(int replicas) {
      return replicas / 2 + 1;
    }

    @Override
    public boolean isLocal() { return true; }

    @Override
    public String toString() {
      return "local_quorum";
    }
  }

  /** More than half of the replicas in each data centre that has any. */
  record EachQuorum() implements Level {
    /** @param replicas the number of replicas in one data centre, or in all: a majority of each is one of all */
    @Override
    public int required(int replicas) {
      return replicas / 2 + 1;
    }

    @Override
    public String toString() {
      return "each_quorum";
    }
  }

  /** Linearizable: a majority of the replicas agrees on the order of these operations. */
  record Strong() implements Level {
    @Override
    public int required(int replicas) {
      return replicas / 2 + 1;
    }

    @Override
    public String toString() {
      return "strong";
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
