package dev.torc.commands.run;

/**
 * @param maxValueBytes the greatest size to which a command may extend a string
 * @param maxReadBytes the memory for all that one command reads or makes
 * @param maxElements how many elements a command may copy, and how many writes a {@link BulkWrite} holds
 * @param minPurged a request removes fewer elements of a key one by one, however few stay
 */
public record CommandLimits(int maxValueBytes, long maxReadBytes, int maxElements, int minPurged, Parts parts) {
  /** How much a trim, or the removal of a group or a consumer, does before it leaves a {@link Rest}. */
  public enum Parts {
    /** The command is atomic. */
    NONE,
    /** As much as a {@link BulkWrite} holds. A replica of format 6 keeps no room for more. */
    OF_FORMAT_SIX,
    /** So little that the batch needs no pieces. A disk takes it down to its reserve. */
    SMALL
  }

  public static final int SMALL_PART_ELEMENTS = 2_000;
  private static final long SMALL_PART_BYTES = 1 << 20;
  private static final int MIN_PURGED = 1_000;
  private static final long MAX_HELD_BYTES = 16 << 20;

  public CommandLimits(int maxValueBytes, long maxReadBytes, int maxElements, int minPurged) {
    this(maxValueBytes, maxReadBytes, maxElements, minPurged, Parts.NONE);
  }

  public CommandLimits(int maxValueBytes, long maxReadBytes, int maxElements) {
    this(maxValueBytes, maxReadBytes, maxElements, MIN_PURGED);
  }

  public CommandLimits(int maxValueBytes, long maxReadBytes) {
    this(maxValueBytes, maxReadBytes, Integer.MAX_VALUE);
  }

  /** Only a single command has limited elements. A later step of a transaction could not read what was spilled. */
  boolean spills() {
    return maxElements != Integer.MAX_VALUE && !isInParts();
  }

  public boolean isInParts() { return parts != Parts.NONE; }

  /** After so many elements, a removal leaves a {@link Rest}. */
  public int maxPartElements() {
    return switch (parts) {
      case NONE -> Integer.MAX_VALUE;
      case OF_FORMAT_SIX -> maxElements;
      case SMALL -> Math.min(maxElements, SMALL_PART_ELEMENTS);
    };
  }

  /** The bytes of the writes that a {@link BulkWrite} holds. */
  public long maxHeldBytes() {
    return maxElements == Integer.MAX_VALUE
        ? Long.MAX_VALUE
        : Math.min(parts == Parts.SMALL ? SMALL_PART_BYTES : MAX_HELD_BYTES, maxReadBytes / 4 * 3);
  }

  public CommandLimits in(Parts others) {
    return new CommandLimits(maxValueBytes, maxReadBytes, maxElements, minPurged, others);
  }

  /** The same with at most so many elements. */
  public CommandLimits withElements(int most) {
    return new CommandLimits(maxValueBytes, maxReadBytes, Math.min(most, maxElements), minPurged, parts);
  }

  /** The same with at most so much memory. */
  public CommandLimits within(long mostBytes) {
    return mostBytes >= maxReadBytes
        ? this
        : new CommandLimits(maxValueBytes, mostBytes, maxElements, minPurged, parts);
  }

  /** For a command that needs more memory. */
  public String error() {
    return "ERR " + need();
  }

  /** The same if it reads elements. */
  String errorOfElements() {
    return "ERR the collection is too large for one reply: " + need()
        + "; read it in parts, as with HSCAN, SSCAN, ZSCAN or a range";
  }

  private String need() {
    return "the command needs more than the " + maxReadBytes + " bytes of memory that client.reply-limit leaves for it";
  }
}
