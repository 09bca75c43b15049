package dev.torc.client;

/** A consistency level: how many replicas a request waits for. */
public final class Consistency {
  private static final int MOST_REPLICAS = 16;

  /** One replica. */
  public static final Consistency ONE = new Consistency("ONE");
  /** A majority of the replicas. */
  public static final Consistency QUORUM = new Consistency("QUORUM");
  /** All replicas. */
  public static final Consistency ALL = new Consistency("ALL");
  /** As many nodes as a majority. Fallbacks replace replicas that are down. */
  public static final Consistency SLOPPY = new Consistency("SLOPPY");
  /** One replica or fallback. Only writes have this level. */
  public static final Consistency ANY = new Consistency("ANY");
  /** A majority of the replicas in the client's data centre. */
  public static final Consistency LOCAL_QUORUM = new Consistency("LOCAL_QUORUM");
  /** A majority of the replicas in each data centre. */
  public static final Consistency EACH_QUORUM = new Consistency("EACH_QUORUM");
  /** The request is ordered: it is linearizable, and a write is applied exactly once. */
  public static final Consistency STRONG = new Consistency("STRONG");

  private final String word;

  private Consistency(String word) {
    this.word = word;
  }

  /** So many replicas, from 1 to 16. */
  public static Consistency replicas(int count) {
    if (count < 1 || count > MOST_REPLICAS) {
      throw new IllegalArgumentException("replicas = " + count + " is not allowed; allowed: 1 to " + MOST_REPLICAS);
    }
    return new Consistency(Integer.toString(count));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Consistency that && word.equals(that.word);
  }

  @Override
  public int hashCode() {
    return word.hashCode();
  }

  /** The level as a word of a command. */
  @Override
  public String toString() {
    return word;
  }
}
