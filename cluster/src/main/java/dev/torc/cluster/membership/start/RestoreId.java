package dev.torc.cluster.membership.start;

/**
 * Names one restore. Two restores of the same backup differ in their nonce, and so give different clusters.
 *
 * @param backup a hash of the backup and of the founders' addresses
 */
public record RestoreId(int backup, int nonce) {
  /** The reverse of {@link #value}. */
  static RestoreId of(long value) {
    return new RestoreId((int) value, (int) (value >>> Integer.SIZE));
  }

  /** A founder waits under this number as its id. */
  long value() {
    return (long) nonce << Integer.SIZE | Integer.toUnsignedLong(backup);
  }
}
