package dev.torc.script.value;

import dev.torc.script.host.End;
import dev.torc.script.host.RunStopped;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The memory of one run. Each new value charges its size before its bytes are allocated. Java frees what the script no
 * longer uses, but does not say so. So when the charges reach the limit, the live values are counted again.
 *
 * <p>
 * A library function may build a large value that no other value refers to yet. So all that such a function has charged
 * counts as live until it returns.
 */
public final class Memory {
  private static final long NOTHING = -1;
  /** A message is copied several times as a text of Java, and an invalid byte becomes three. */
  private static final int MESSAGE_FACTOR = 16;

  private final long limit;
  private final Consumer<LiveValues> roots;
  private final LongConsumer work;
  private long used;
  private long charged;
  /** What was charged when the running library function began. */
  private long building = NOTHING;
  /** The buffers of {@link TextBuilder}, which stay while a library function calls the script. */
  private long held;
  private int counts;
  private int serials;

  /**
   * @param roots names the values from which the script can reach all others
   * @param work gets the bytes that a value has passed over, and may end the run
   */
  public Memory(long limit, Consumer<LiveValues> roots, LongConsumer work) {
    this.limit = limit;
    this.roots = roots;
    this.work = work;
  }

  void onWork(long bytes) {
    work.accept(bytes);
  }

  /** @throws RunStopped if the live values and {@code bytes} more exceed the limit */
  public void charge(long bytes) {
    used += bytes;
    charged += bytes;
    if (used > limit) {
      recount(bytes);
    }
  }

  /** @throws RunStopped if the copies of an error or a status of this size would not fit */
  public void checkMessage(int bytes) {
    long maxBytes = limit / MESSAGE_FACTOR;
    if (bytes > maxBytes) {
      throw new RunStopped(End.MEMORY,
          "an error or status of the script has more than " + maxBytes + " bytes (setting: memory)");
    }
  }

  private void recount(long bytes) {
    long unfinished = building == NOTHING ? bytes : charged - building;
    if (unfinished <= limit) {
      var live = new LiveValues(++counts);
      roots.accept(live);
      used = live.total() + held + unfinished;
    }
    if (used > limit) {
      throw new RunStopped(End.MEMORY,
          "script used more than " + limit + " bytes of memory (setting: memory)");
    }
  }

  /** A library function begins. The result is for {@link #endBuilding}. */
  public long beginBuilding() {
    long outer = building;
    building = charged;
    return outer;
  }

  /** The library function has returned, or calls the script. */
  public void endBuilding(long outer) {
    building = outer;
  }

  /** The script runs, and no library function builds a value. */
  public void pauseBuilding() {
    building = NOTHING;
  }

  void hold(long bytes) {
    held += bytes;
    used += bytes;
    if (used > limit) {
      recount(0);
    }
  }

  void release(long bytes) {
    held -= bytes;
    used -= bytes;
  }

  /** The bytes of all unfinished buffers. */
  public long held() {
    return held;
  }

  /** After an error: removes the buffers that were begun after the earlier state. */
  public void releaseDownTo(long earlier) {
    release(held - earlier);
  }

  public long limit() {
    return limit;
  }

  public long used() {
    return used;
  }

  int nextSerial() {
    return ++serials;
  }
}
