package dev.torc.cluster.data.version;

import java.util.Arrays;

/**
 * What a replica has seen of a key: the highest HLC of each actor. The entry {@code a → n} means that every dot of
 * {@code a} up to {@code n} was seen. So a replica that may have lost such a dot must never stamp a write as {@code a}
 * again. Immutable, and sorted by actor, so that equal vectors have equal bytes.
 *
 * <p>
 * A vector would grow with each node that ever wrote the key. So it may have a <em>baseline</em>: every dot up to this
 * HLC was seen, whatever its actor. It replaces the entries of all actors that have written nothing since. It is stored
 * as the entry of the actor 0, which is never used otherwise.
 */
public final class VersionVector {
  public static final VersionVector EMPTY = new VersionVector(new long[0], new long[0]);

  private static final long EVERY_ACTOR = 0;

  private final long[] actors;
  private final long[] hlcs;
  /** 0 if there is none. */
  private final long baseline;

  private VersionVector(long[] actors, long[] hlcs) {
    this.actors = actors;
    this.hlcs = hlcs;
    int every = actors.length == 1 ? actors[0] == EVERY_ACTOR ? 0 : -1 : Arrays.binarySearch(actors, EVERY_ACTOR);
    this.baseline = every < 0 ? 0 : hlcs[every];
  }

  public static VersionVector of(Dot dot) {
    return new VersionVector(new long[] {dot.actor()}, new long[] {dot.hlc()});
  }

  /**
   * @param actors ascending as signed numbers, none twice. The vector keeps both arrays.
   * @throws IllegalArgumentException if they are not in order, or an HLC is not positive
   */
  public static VersionVector ofSorted(long[] actors, long[] hlcs) {
    for (int i = 0; i < actors.length; i++) {
      if (hlcs[i] <= 0 || i > 0 && actors[i] <= actors[i - 1]) {
        throw new IllegalArgumentException("a version vector is out of order or has an entry without a time");
      }
    }
    return actors.length == 0 ? EMPTY : new VersionVector(actors, hlcs);
  }

  public int size() {
    return actors.length;
  }

  public long actorAt(int index) {
    return actors[index];
  }

  public long hlcAt(int index) {
    return hlcs[index];
  }

  /** The index of the actor's entry, or a negative number. */
  public int indexOf(long actor) {
    return actors.length == 1 ? actors[0] == actor ? 0 : -1 : Arrays.binarySearch(actors, actor);
  }

  /** The highest HLC up to which each dot of the actor was seen, or 0. */
  public long hlcOf(long actor) {
    int index = indexOf(actor);
    return index < 0 ? baseline : hlcs[index];
  }

  public boolean covers(Dot dot) {
    return dot.hlc() <= hlcOf(dot.actor());
  }

  public boolean covers(VersionVector other) {
    for (int i = 0; i < other.actors.length; i++) {
      if (other.hlcs[i] > hlcOf(other.actors[i])) {
        return false;
      }
    }
    return true;
  }

  /** The greatest HLC of any actor, or 0. */
  public long greatestHlc() {
    long greatest = 0;
    for (long hlc : hlcs) {
      greatest = Math.max(greatest, hlc);
    }
    return greatest;
  }

  /**
   * The greatest dot that it covers; in the version of a record this is the latest write. The vector must not be empty.
   */
  public Dot greatest() {
    var greatest = new Dot(actors[0], hlcs[0]);
    for (int i = 1; i < actors.length; i++) {
      var dot = new Dot(actors[i], hlcs[i]);
      greatest = dot.compareTo(greatest) > 0 ? dot : greatest;
    }
    return greatest;
  }

  public VersionVector with(Dot dot) {
    return covers(dot) ? this : merge(of(dot));
  }

  /** The same vector with at least this baseline. The caller knows that every dot up to it was seen. */
  public VersionVector withBaseline(long hlc) {
    return hlc <= baseline ? this : merge(new VersionVector(new long[] {EVERY_ACTOR}, new long[] {hlc}));
  }

  /** What the vector says of dots up to this HLC. */
  public VersionVector upTo(long hlc) {
    var shortened = hlcs.clone();
    for (int i = 0; i < shortened.length; i++) {
      shortened[i] = Math.min(shortened[i], hlc);
    }
    return new VersionVector(actors, shortened).aboveBaseline();
  }

  /** Without the entries that the baseline covers. */
  private VersionVector aboveBaseline() {
    if (baseline == 0 || actors.length == 1) {
      return this;
    }
    int size = 0;
    var keptActors = new long[actors.length];
    var keptHlcs = new long[actors.length];
    for (int i = 0; i < actors.length; i++) {
      if (hlcs[i] > baseline || actors[i] == EVERY_ACTOR) {
        keptActors[size] = actors[i];
        keptHlcs[size++] = hlcs[i];
      }
    }
    return size == actors.length
        ? this
        : new VersionVector(Arrays.copyOf(keptActors, size), Arrays.copyOf(keptHlcs, size));
  }

  VersionVector withoutBaseline() {
    return without(EVERY_ACTOR);
  }

  /** Without what it says of one actor. */
  public VersionVector without(long actor) {
    int place = indexOf(actor);
    if (place < 0) {
      return this;
    }
    var keptActors = new long[actors.length - 1];
    var keptHlcs = new long[keptActors.length];
    for (int i = 0; i < keptActors.length; i++) {
      keptActors[i] = actors[i < place ? i : i + 1];
      keptHlcs[i] = hlcs[i < place ? i : i + 1];
    }
    return new VersionVector(keptActors, keptHlcs);
  }

  /** The maximum of each entry. Returns one of the two vectors if it covers the other. */
  public VersionVector merge(VersionVector other) {
    if (covers(other)) {
      return this;
    }
    if (other.covers(this)) {
      return other;
    }
    var mergedActors = new long[actors.length + other.actors.length];
    var mergedHlcs = new long[mergedActors.length];
    int size = 0;
    int i = 0;
    int j = 0;
    while (i < actors.length || j < other.actors.length) {
      boolean mine = j == other.actors.length || i < actors.length && actors[i] <= other.actors[j];
      boolean theirs = i == actors.length || j < other.actors.length && other.actors[j] <= actors[i];
      mergedActors[size] = mine ? actors[i] : other.actors[j];
      mergedHlcs[size++] = Math.max(mine ? hlcs[i] : 0, theirs ? other.hlcs[j] : 0);
      i += mine ? 1 : 0;
      j += theirs ? 1 : 0;
    }
    return new VersionVector(Arrays.copyOf(mergedActors, size), Arrays.copyOf(mergedHlcs, size)).aboveBaseline();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VersionVector that && Arrays.equals(actors, that.actors) && Arrays.equals(hlcs, that.hlcs);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(actors) + Arrays.hashCode(hlcs);
  }

  @Override
  public String toString() {
    var text = new StringBuilder("{");
    for (int i = 0; i < actors.length; i++) {
      text.append(i == 0 ? "" : ", ").append(new Dot(actors[i], hlcs[i]));
    }
    return text.append('}').toString();
  }
}
