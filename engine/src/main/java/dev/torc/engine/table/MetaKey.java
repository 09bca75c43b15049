package dev.torc.engine.table;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The keys of {@link Table#META}. */
public enum MetaKey {
  /** 8 bytes: the era of the actors ({@code Incarnation}). */
  ERA("era"),
  /** Exists only between a clean stop and the next start. */
  CLEAN("clean"),
  /** The {@code SlotCounts} at a clean stop. */
  COUNTS("counts"),
  /** As {@link #COUNTS}, of the keys that expire. */
  EXPIRING("expiring"),
  /** As {@link #COUNTS}, the sum of the times at which keys expire, in seconds. */
  EXPIRY_SECONDS("expiry-seconds"),
  /** The {@code DatabaseCounts} at a clean stop, if there are keys outside database 0. */
  DATABASES("databases"),
  /** 8 bytes, only between a clean stop and the next start: the {@code HashForest.partition} of the saved trees. */
  TREES("trees"),
  /** Prefix, then N and the number of the piece in 2 bytes ({@code ForestFile}). */
  TREE("tree/"),
  /** Prefix, then the slot in 2 bytes: 8 bytes of era and 8 of actor. */
  ACTOR("actor/"),
  /**
   * Prefix, then the shard in 2 bytes: 8 bytes, the HLC reading that the shard's clock does not exceed before it
   * extends the lease.
   */
  LEASE("lease/"),
  /**
   * Prefix, then the shard in 2 bytes and the owner in 8. Three values of 8 bytes: the number of hints, their bytes,
   * and when the owner last missed one ({@link HintTally}).
   */
  HINTS("hints/"),
  /** Prefix, then the slot in 2 bytes: 8 bytes, while the slot is catching up ({@code SlotBook}). */
  CATCHING_UP("catching-up/"),
  /**
   * Prefix, then the slot in 2 bytes: 8 bytes, the epoch of the last move that made this node a next owner. An earlier
   * release does not read this key, and fetches the slot again.
   */
  GAINED("gained/"),
  /** Prefix of the lowest ballots of slots in formats 1 and 2. The migration deletes these keys. */
  FLOOR("floor/"),
  /** Prefix of the locks of format 2. The migration deletes these keys. */
  UNSETTLED("unsettled/"),
  /** Prefix of the sizes of large collections in format 2. A start deletes them, because nothing keeps them current. */
  SIZE("size/"),
  /** Exists if all records of format 2 were read once ({@link Summarized}). */
  SUMMARIZED("summarized"),
  /** Exists if the database has begun with the records of the one before it ({@code SharedRecords}). */
  SHARED("shared"),
  /** 8 bytes: the wall clock in milliseconds, written about every ten seconds. */
  ALIVE("alive"),
  /**
   * 8 bytes: the era since which slots are catching up only because the node was absent. An earlier release does not
   * read this key, and treats these slots as if they had lost data.
   */
  AWAY("away"),
  /** 8 bytes for each shard: up to where its {@link ChangeRows} are removed. */
  CHANGES_REMOVED("changes/removed"),
  /** 8 bytes: the ledger votes for no batch up to this commit time. */
  CHANGES_CLOSED("changes/closed"),
  /** The stream of the {@code ChangeLog}. A possible loss of writes deletes it. */
  CHANGES_STREAM("changes/stream");

  private static final String BLOB = "blob/";

  private final byte[] bytes;

  MetaKey(String text) {
    bytes = text(text);
  }

  /** The caller must not change the array. */
  public byte[] bytes() {
    return bytes;
  }

  public static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  public static byte[] numbered(byte[] prefix, int number) {
    return ByteBuffer.allocate(prefix.length + 2).put(prefix).putShort((short) number).array();
  }

  public static byte[] blob(String name) {
    return text(BLOB + name);
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
