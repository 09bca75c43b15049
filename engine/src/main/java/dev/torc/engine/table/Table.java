package dev.torc.engine.table;

import java.nio.charset.StandardCharsets;

/** The column families. Each is a sorted table of its own; all share one database and one write-ahead log. */
public enum Table {
  /** {@link DiskKey} to record. */
  RECORDS("default"),
  /**
   * Bucket, time and {@link DiskKey} of each value that expires, to nothing. Entries may be stale ({@code
   * ExpiryIndex}).
   */
  EXPIRY("expiry"),
  /** The node's metadata, by {@link MetaKey}. */
  META("meta"),
  /** {@link DiskKey} to the state of an acceptor of format 1 or 2. The migration empties it. */
  ACCEPTORS("acceptors"),
  /** {@link HintKey} to the hint for that owner ({@link dev.torc.cluster.data.storage.Hint}). */
  HINTS("hints"),
  /** The time when each hint began and its {@link HintKey}, to nothing. */
  HINT_AGES("hint-ages"),
  /**
   * A {@link DiskKey} with an age as its position, for each key that has only tombstones left, to the stamp of its
   * commit. A few entries may be stale ({@code Leftovers}).
   */
  LEFTOVERS("leftovers"),
  /**
   * {@link OrderKey} of each element of a large collection, to the dot of its value ({@code OrderIndex}). The first
   * such element creates this table.
   */
  ORDER("order"),
  /**
   * {@link OrderKey} of each collection, to its count and checksum ({@code CollectionCounts}). It is created when the
   * node knows its cluster, and so records that fact.
   */
  SUMMARIES("summaries"),
  /** Database and {@link DiskKey} of each key in the databases 1 to 15, to nothing ({@code OtherKeys}). */
  OTHER_KEYS("other-keys"),
  /** The number of a commit to its small overwrites ({@link Journal}). The first such commit creates this table. */
  JOURNAL("journal"),
  /**
   * The votes and outcomes of batches ({@link dev.torc.cluster.commit.ledger.Ledger}). The first row creates this
   * table.
   */
  LEDGER("ledger"),

  /** {@link DiskKey} of a large record to its outline ({@code StoredOutlines}). The first row creates this table. */
  OUTLINES("outlines"),
  /** The changes that are not uploaded yet ({@link ChangeRows}). From format 7 on, the first row creates this table. */
  CHANGES("changes");

  private final byte[] familyName;

  Table(String familyName) {
    this.familyName = familyName.getBytes(StandardCharsets.UTF_8);
  }

  /** Whether the keys begin as a {@link DiskKey} does. */
  boolean beginsWithSlot() {
    return this == RECORDS || this == ACCEPTORS || this == LEFTOVERS || this == ORDER || this == SUMMARIES
        || this == OUTLINES;
  }

  /** Whether the table is created with its first entry. An older release cannot open the database afterwards. */
  boolean isOptional() {
    return this == ORDER || this == SUMMARIES || this == OTHER_KEYS || this == JOURNAL || this == LEDGER
        || this == OUTLINES || this == CHANGES;
  }

  /** Whether the blocks that a cursor reads enter the cache, because the next one probably begins in them. */
  boolean isReadAgainSoon() {
    return this == ORDER || this == EXPIRY;
  }

  public byte[] familyName() {
    return familyName;
  }
}
