package dev.torc.client;

/** The level of a write that names none, as KV.RING shows it. */
enum DefaultLevel {
  /** Some node has a format below 7. Such a node knows no ordered default, and no {@code KV.DEL AUTO}. */
  FORMER,
  /** The write is ordered or plain, by the settings and the policy of its key. Only the node knows which. */
  BY_KEY,
  /** The write is ordered, whatever its key is. */
  STRONG;

  private static final int FORMAT_OF_AUTO = 7;

  static DefaultLevel of(TorcReply ring) {
    if (ring.field("format").asLong() < FORMAT_OF_AUTO) {
      return FORMER;
    }
    return ring.field("ordered").asLong() == 1 ? STRONG : BY_KEY;
  }
}
