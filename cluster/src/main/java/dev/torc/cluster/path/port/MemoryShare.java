package dev.torc.cluster.path.port;

/** The part that one connection holds of the memory for large data, which all connections of a node share. */
public interface MemoryShare {
  /** Shorter data is not counted. */
  int LARGE_BYTES = 64 * 1024;

  long limitBytes();

  boolean isOverLimit();

  boolean isAnyWaiting();

  /** How often a share without memory has got its turn. They get it in the order of their arrival. */
  long turns();

  long held();

  /**
   * Raises the share to so many bytes, if it is smaller. False if the share must wait. A second call before its turn
   * replaces the first.
   *
   * @param overdraw whether the share can free nothing before it has more
   */
  boolean raise(long bytes, boolean overdraw);

  /** Sets the share to so many bytes, also over the limit, because they are already in use. */
  void become(long bytes);

  /**
   * Raises the share to so many bytes, if it is smaller. If they do not fit, it returns false and changes nothing.
   */
  boolean raiseNow(long bytes);

  /** The memory of all other shares. */
  long othersHeld();

  /** Releases all memory and stops waiting. A closed share counts nothing, because no owner would release it. */
  void close();
}
