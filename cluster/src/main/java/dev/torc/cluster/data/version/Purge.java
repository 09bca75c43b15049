package dev.torc.cluster.data.version;

import dev.torc.protocol.collection.ValueType;
import java.util.List;

/**
 * Removes all elements of a collection but some, by one write of the key's record.
 *
 * <p>
 * A purge concerns only values that batches or a {@link Publication} have written. These are on a majority, so the
 * batch that purges has seen all of them. A merged write has another actor, and stays.
 *
 * <p>
 * Each such actor has a <em>twin</em>. The twin's entry in {@link CollectionState#deleted} deletes the actor's values
 * with an earlier time. The batch <em>spares</em> the values that stay: it stores them again, with that time as their
 * rank. They keep their dots. So a concurrent removal or deletion of the key that has seen them still removes them.
 *
 * <p>
 * A replica may have the key's record before a spared value. So a purged value is only dropped, and never replaced by a
 * tombstone with its dot: that tombstone would replace the spared value everywhere.
 */
public final class Purge {
  private static final long TWIN = 0x0000_7075_7267_6521L;

  private Purge() {}

  /**
   * The deletions of a collection after a purge.
   *
   * @param hlc above all writes to the key
   */
  public static CollectionState of(CollectionState state, long hlc) {
    var twins = VersionVector.of(new Dot(Dot.BATCHES ^ TWIN, hlc));
    return state.deleting(isPublished(state) ? twins.with(new Dot(state.origin().actor() ^ TWIN, hlc)) : twins);
  }

  private static boolean isPublished(CollectionState state) {
    return !state.origin().equals(CollectionState.NO_ORIGIN) && state.strong().covers(state.origin());
  }

  /**
   * What a later write to an element supersedes, beside what it has read. A replica may still have the purged value of
   * a publication that the executor has dropped. An item of a list never gets the name of an earlier one.
   */
  public static VersionVector superseded(CollectionState state) {
    return state.type() != ValueType.LIST && isPublished(state) && hasDeleted(state.deleted(), state.origin())
        ? VersionVector.of(state.origin())
        : VersionVector.EMPTY;
  }

  /**
   * The record of an element that stays. Its version grows, so that replicas notice if one of them lacks it.
   *
   * @param seen the version of the element
   */
  public static StoredRecord sparing(Sibling value, VersionVector seen, long hlc) {
    return new StoredRecord(seen.with(new Dot(Dot.BATCHES, hlc)),
        List.of(new Sibling(value.dot(), value.content(), hlc)));
  }

  /** Whether the dot of this value of an element does not show if it is deleted. */
  public static boolean isSpared(Sibling value) {
    return value.rank() > value.dot().hlc();
  }

  /** Whether a deletion or a purge has removed this value of an element. */
  public static boolean hasDeleted(VersionVector deleted, Sibling value) {
    var dot = value.dot();
    return deleted.covers(dot) || deleted.hlcOf(dot.actor() ^ TWIN) > Math.max(dot.hlc(), value.rank());
  }

  /** The same for a value that is not spared. */
  public static boolean hasDeleted(VersionVector deleted, Dot dot) {
    return deleted.covers(dot) || deleted.hlcOf(dot.actor() ^ TWIN) > dot.hlc();
  }

  /** Whether deletions and purges have removed all writes to elements that have this version. */
  public static boolean hasDeleted(VersionVector deleted, VersionVector version) {
    for (int i = 0; i < version.size(); i++) {
      if (!hasDeleted(deleted, new Dot(version.actorAt(i), version.hlcAt(i)))) {
        return false;
      }
    }
    return true;
  }
}
