package dev.torc.cluster.network.message;

/**
 * What a member reports of its present state. A change of it is not persisted. Most figures are only for operators.
 *
 * @param keys about how many keys it holds, including replicas
 * @param diskBytes size of its data directory
 * @param startedAtMillis start of its process, wall time in milliseconds since 1970
 */
public record NodeLoad(long keys, long diskBytes, long startedAtMillis, Room room, Fitness fitness,
    DatabaseSizes databases) {
  public static final NodeLoad NONE = new NodeLoad(0, 0, 0);

  /**
   * What is left of the machine.
   *
   * @param usableBytes free space on the disk; 0 if it is not known
   * @param daysLeft in how many days the disk will be nearly full; 0 if it is not known or far away
   * @param busyPercent how busy the storage was in the last hour
   * @param batchBytes the memory for the keys and writes of a long script; 0 if it is not known
   */
  public record Room(long usableBytes, int daysLeft, int busyPercent, long batchBytes) {
    public static final Room UNKNOWN = new Room(0, 0, 0);

    public Room(long usableBytes, int daysLeft, int busyPercent) {
      this(usableBytes, daysLeft, busyPercent, 0);
    }

    public Room withBatchBytes(long bytes) {
      return new Room(usableBytes, daysLeft, busyPercent, bytes);
    }
  }

  public NodeLoad(long keys, long diskBytes, long startedAtMillis) {
    this(keys, diskBytes, startedAtMillis, Room.UNKNOWN);
  }

  public NodeLoad(long keys, long diskBytes, long startedAtMillis, Room room) {
    this(keys, diskBytes, startedAtMillis, room, Fitness.FIT, DatabaseSizes.NONE);
  }

  public NodeLoad with(Fitness newFitness) {
    return new NodeLoad(keys, diskBytes, startedAtMillis, room, newFitness, databases);
  }

  public NodeLoad with(DatabaseSizes sizes) {
    return new NodeLoad(keys, diskBytes, startedAtMillis, room, fitness, sizes);
  }
}
