package dev.torc.commands.run;

/** The keys that reads have found and missed, as {@code keyspace_hits} and {@code keyspace_misses} count them. */
public record Lookups(int hits, int misses) {
  public static final Lookups NONE = new Lookups(0, 0);

  public boolean isEmpty() { return hits == 0 && misses == 0; }

  public Lookups plus(Lookups more) {
    return more.isEmpty() ? this : new Lookups(hits + more.hits, misses + more.misses);
  }
}
