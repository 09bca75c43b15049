package dev.torc.verticles.backup.archive;

import java.util.HexFormat;
import java.util.List;

/**
 * The hashes of pieces, of which a terabyte has 262,144. It keeps 127 bits of each, in a table with open addressing.
 * That takes at most 43 bytes for a piece.
 */
final class PieceSet {
  /** Two numbers for each hash. The second one is odd, and 0 marks a free place. */
  private long[] table = new long[32];
  private int size;

  /** Returns whether the hash is new. */
  boolean add(String hash) {
    if (contains(hash)) {
      return false;
    }
    if (++size > table.length / 8 * 3) {
      var full = table;
      table = new long[2 * full.length];
      for (int at = 0; at < full.length; at += 2) {
        if (full[at + 1] != 0) {
          put(full[at], full[at + 1]);
        }
      }
    }
    put(first(hash), second(hash));
    return true;
  }

  boolean contains(String hash) {
    return table[place(first(hash), second(hash)) + 1] != 0;
  }

  boolean containsAll(List<String> hashes) {
    return hashes.stream().allMatch(this::contains);
  }

  private void put(long first, long second) {
    int at = place(first, second);
    table[at] = first;
    table[at + 1] = second;
  }

  private int place(long first, long second) {
    int at = (int) first & table.length - 2;
    while (table[at + 1] != 0 && (table[at] != first || table[at + 1] != second)) {
      at = (at + 2) % table.length;
    }
    return at;
  }

  private static long first(String hash) {
    return HexFormat.fromHexDigitsToLong(hash, 0, 16);
  }

  private static long second(String hash) {
    return HexFormat.fromHexDigitsToLong(hash, 16, 32) | 1;
  }
}
