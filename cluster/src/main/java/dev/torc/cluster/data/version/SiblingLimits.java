package dev.torc.cluster.data.version;

/**
 * How many concurrent values a key may have. Without a limit, a client that always writes with an old context would
 * make a key grow until it fits into no message.
 *
 * @param warn from this number on, the write is reported
 * @param max a write is refused if it adds a sibling and leaves more than this
 * @param maxBytes a write is refused if it adds a sibling and leaves more bytes of values than this
 */
public record SiblingLimits(int warn, int max, long maxBytes) {
  public static final SiblingLimits NONE = new SiblingLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

  public SiblingLimits {
    if (warn < 2 || max < 2 || maxBytes < 1) {
      throw new IllegalArgumentException(
          "a limit of siblings is too low: " + warn + ", " + max + ", " + maxBytes + " bytes");
    }
  }
}
