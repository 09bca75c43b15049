package dev.torc.protocol.collection;

/**
 * How long a stream remembers the messages of idempotent producers.
 *
 * @param maxMessages of each producer
 */
public record ProducerLimits(long durationSeconds, long maxMessages) {
  public static final ProducerLimits DEFAULT = new ProducerLimits(100, 100);
  public static final long MAX_SECONDS = 86_400;
  public static final long MAX_MESSAGES = 10_000;

  public boolean isValid() {
    return durationSeconds >= 1 && durationSeconds <= MAX_SECONDS && maxMessages >= 1 && maxMessages <= MAX_MESSAGES;
  }
}
