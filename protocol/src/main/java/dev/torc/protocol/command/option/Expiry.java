package dev.torc.protocol.command.option;

/** When a value expires. */
public sealed interface Expiry {
  Expiry NONE = new Never();
  Expiry KEEP_TTL = new KeepTtl();

  /** The value does not expire, even if the key had an expiry time before. */
  record Never() implements Expiry {}

  /** The value expires when the key's old value would have expired. */
  record KeepTtl() implements Expiry {}

  /** @param unixMillis may be in the past. Only EXPIRE and similar commands allow a number below 1 */
  record At(long unixMillis) implements Expiry {}

  /**
   * @param millis from the moment when the command runs. Only EXPIRE and similar commands allow a number below 1. The
   *   sum with the current time never overflows
   */
  record In(long millis) implements Expiry {}
}
