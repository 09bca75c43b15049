package dev.torc.cluster.data.version;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The records that a batch writes if it has no new value for a key or a field. They keep all siblings.
 *
 * <p>
 * A change of the expiry keeps their dots too, so a context from before it still supersedes them. Its own dot enters
 * the version, and each changed sibling names it ({@link Sibling#expiryHlc}). The batches of a key are serial, so of
 * two copies of a sibling, the one with the later change wins. A sibling that the batch has not seen keeps its expiry.
 */
public final class KeptValues {
  private KeptValues() {}

  /**
   * The record in which each live sibling has this expiry. A value that has expired does not return.
   *
   * @param atMillis {@link Content#NEVER} for none
   * @param hlc of the batch's dot, above all dots of the record
   */
  public static StoredRecord expiring(StoredRecord record, long atMillis, long hlc, long wallMillis) {
    var siblings = new ArrayList<Sibling>(record.siblings().size());
    for (var it : record.siblings()) {
      siblings.add(it.content().isLive(wallMillis)
          ? new Sibling(it.dot(), it.content().withExpiry(atMillis, wallMillis), it.rank(), hlc)
          : it);
    }
    return new StoredRecord(record.version().with(new Dot(Dot.BATCHES, hlc)), siblings);
  }

  /**
   * The record that supersedes a version by these siblings, each under a new dot of the batch. Format 6 can read and
   * merge it. An earlier context does not cover the new dots.
   *
   * @param siblings the latest last. They keep their ranks
   * @param clock ascending readings above the version
   */
  public static StoredRecord restamped(VersionVector version, List<Sibling> siblings, LongSupplier clock) {
    var restamped = new ArrayList<Sibling>(siblings.size());
    for (var it : siblings) {
      var content = it.content();
      restamped.add(new Sibling(new Dot(Dot.BATCHES, clock.getAsLong()),
          content.isPublished() ? Content.of(content.value(), content.expiresAtMillis()) : content, it.rank()));
    }
    return new StoredRecord(version.with(restamped.getLast().dot()), restamped);
  }
}
