package dev.torc.cluster.data.version;

/**
 * The unique name of one write: which actor stamped it, and when by its hybrid logical clock. Dots are ordered by time
 * first, so the greatest one of a set is the latest write.
 *
 * @param actor a random 64-bit identity under which a replica stamps writes of a slot
 * @param hlc a reading of {@link dev.torc.cluster.data.time.HybridClock}, greater than 0
 */
public record Dot(long actor, long hlc) implements Comparable<Dot> {
  /**
   * The actor of all batches. The batches of a key are serial, so they can share one. It is the least actor, and no
   * replica draws it.
   */
  public static final long BATCHES = 1;
  /**
   * The actor under which batches append entries to a stream. So one entry of a version vector deletes a prefix of the
   * entries, and no other element. No replica draws it.
   */
  public static final long ENTRIES = 0x7374_7265_616d_7321L;
  /**
   * Stamps no value. Its entry in a key's vector marks the last commit that had messages or events. No replica draws
   * it.
   */
  public static final long ANNOUNCED = 0x616e_6e6f_756e_6365L;

  /** Whether no replica may draw this actor. */
  public static boolean isReserved(long actor) {
    return actor == BATCHES || actor == ENTRIES || actor == ANNOUNCED;
  }

  @Override
  public int compareTo(Dot other) {
    int byTime = Long.compareUnsigned(hlc, other.hlc);
    return byTime != 0 ? byTime : Long.compareUnsigned(actor, other.actor);
  }

  @Override
  public String toString() {
    return String.format("%016x@%d.%d", actor, hlc >>> 16, hlc & 0xffff);
  }
}
