package dev.torc.protocol.rdb;

import java.util.Optional;

/**
 * Redis and Valkey number their forms independently since they have parted. So the same byte can begin different
 * values, and the version says whose form it is.
 */
enum Dialect {
  REDIS,
  VALKEY;

  /** Valkey leaves the versions from 12 to 79 to Redis. */
  private static final int FIRST_OF_VALKEY = 80;
  private static final int PATH_HASH = 23;
  private static final int ARRAY = 28;
  private static final int BITMAP = 33;
  private static final int RATE_LIMITER = 36;
  /** Marks the next key as one that is never evicted. That holds for each key of Torc. */
  private static final int NO_EVICTION = 0xf1;

  static Dialect ofVersion(long version) {
    return version < FIRST_OF_VALKEY ? REDIS : VALKEY;
  }

  /** Whether a form has the meaning that {@link DumpedCollection} and {@link DumpedStream} give it. */
  boolean shares(int form) {
    return this == REDIS || form < PATH_HASH;
  }

  /** Whether the byte is a mark without content before the form of a value. */
  boolean isMark(int first) {
    return this == REDIS && first == NO_EVICTION;
  }

  /** Reads the form with which a payload begins. */
  int form(RdbReader payload) {
    int first = payload.u8();
    return isMark(first) ? payload.u8() : first;
  }

  /** The name of a type that Torc lacks, and that {@link #skip} can pass. */
  Optional<String> lackedType(int form) {
    return Optional.ofNullable(this == VALKEY ? (form == PATH_HASH ? "path hash" : null) : switch (form) {
      case ARRAY -> "array";
      case BITMAP -> "bitmap";
      case RATE_LIMITER -> "gcra";
      default -> null;
    });
  }

  static void skip(int form, RdbReader in) {
    switch (form) {
      case PATH_HASH -> skipPaths(in);
      case ARRAY -> skipArray(in);
      case BITMAP -> {
        in.skipNumbers(1);
        in.skipString();
      }
      case RATE_LIMITER -> in.skipNumbers(1);
      default -> throw new IllegalArgumentException("form " + form);
    }
  }

  /** Each path has its fields and their values. */
  private static void skipPaths(RdbReader in) {
    for (long paths = in.size(); paths > 0; paths--) {
      in.skipString();
      for (long fields = in.size(); fields > 0; fields--) {
        in.skipString();
        in.skipString();
      }
    }
  }

  /** The count, an optional place for insertions, and each item with its index and its kind. */
  private static void skipArray(RdbReader in) {
    long left = in.size();
    in.skipNumbers(in.size() == 0 ? 0 : 1);
    for (; left > 0; left--) {
      in.skipNumbers(1);
      long kind = in.size();
      if (kind == 1 || kind == 2) {
        in.little(Long.BYTES);
      } else {
        in.skipString();
      }
    }
  }
}
