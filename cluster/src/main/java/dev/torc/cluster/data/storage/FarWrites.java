package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import java.util.stream.IntStream;

/**
 * A hint for a slot is normally on one of the slot's {@link Ring#keepers}. So a member that is down stops reaping only
 * in the slots that it keeps. A write that reaches too few keepers is a <em>far write</em>: any member may hold it.
 *
 * <p>
 * The actor of a far write has a fixed prefix. Each deletion that supersedes the write has this actor in its version
 * vector. So the reaper recognizes the deletions for which it needs an answer of every member.
 */
public final class FarWrites {
  private static final int PREFIX_SHIFT = 48;
  private static final long PREFIX = 0xfa12;

  private FarWrites() {}

  /** The actor for the far writes of this one. It is replaced together with it. */
  public static long actor(long usual) {
    return PREFIX << PREFIX_SHIFT | usual & (1L << PREFIX_SHIFT) - 1;
  }

  /** Whether the version has a write of the actor, far, lent or neither. */
  public static boolean hasWriteOf(long usual, VersionVector version) {
    return version.indexOf(usual) >= 0 || version.indexOf(actor(usual)) >= 0
        || version.indexOf(LendStep.actor(usual)) >= 0;
  }

  /** Whether the record has or supersedes a far write. */
  public static boolean isAnyIn(StoredRecord record) {
    return count(record.version()) > 0 || count(record.deleted(0)) > 0;
  }

  /** Whether each sibling of the record and of its elements is from a far write. A count contains earlier counts. */
  public static boolean isAllOf(StoredRecord record) {
    var version = record.version();
    return record.siblings().stream()
        .allMatch(it -> isFar(it.dot().actor()) && (!it.content().isCount() || count(version) == version.size()))
        && record.elements().stream().allMatch(element -> isAllOf(element.record()));
  }

  private static long count(VersionVector version) {
    return IntStream.range(0, version.size()).filter(index -> isFar(version.actorAt(index))).count();
  }

  private static boolean isFar(long actor) {
    return actor >>> PREFIX_SHIFT == PREFIX;
  }
}
