package dev.torc.engine.config;

/** Which acknowledged data a store may have lost, as far as it is known before the database is open. */
public enum Forgotten {
  NOTHING,
  /** Records of the last moments, but nothing that was synced. */
  WRITES,
  /**
   * Anything, including votes on batches. The directory is empty or an older copy, or its database was set aside.
   */
  EVERYTHING
}
