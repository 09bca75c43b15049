package dev.torc.compat.history;

import dev.torc.compat.history.KeyEvent.Write;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The writes that one machine may have lost: those that it alone had acknowledged. A power cut takes those that were
 * not synced, and a lost disk all that no other node had received. Such a write had level ONE or ANY, and the machine
 * coordinated it. A client sent it to this machine, or to a node that does not hold the key and replicated it. A write
 * that two nodes acknowledged is on another disk too.
 */
public final class PowerCuts {
  /** One second by the setting, and more if the disk was busy. */
  static final Duration UNSYNCED = Duration.ofSeconds(3);
  /** The client receives an acknowledgement some time after the node has sent it. */
  static final Duration UNDER_WAY = Duration.ofSeconds(1);

  /**
   * The time after which other replicas have each write. A fault keeps them apart for up to 14 s, and then hints are
   * delivered.
   */
  static final Duration ALONE = Duration.ofSeconds(30);

  private record Cut(long begin, long end, Duration reach) {
    boolean mayTake(Write write) {
      return write.returned() > begin - reach.toNanos() && write.returned() < end + UNDER_WAY.toNanos();
    }
  }

  private final int node;
  private final List<Cut> cuts = new CopyOnWriteArrayList<>();

  /** @param node the node whose power is cut */
  public PowerCuts(int node) {
    this.node = node;
  }

  /**
   * Adds a power cut. It lasts from the moment when the power fails until everything that was not synced is lost. Times
   * are nanoseconds on the clock of this process.
   */
  public void add(long begin, long end) {
    cuts.add(new Cut(begin, end, UNSYNCED));
  }

  /** Adds the loss of the whole disk. */
  public void addLoss(long begin, long end) {
    cuts.add(new Cut(begin, end, ALONE));
  }

  /** @param replicas the nodes that hold the write's key */
  boolean mayHaveTaken(Write write, Collection<Integer> replicas) {
    boolean itselfCoordinated = write.node() == node || replicas.contains(node) && !replicas.contains(write.node());
    return write.level().holders == 1 && itselfCoordinated && cuts.stream().anyMatch(cut -> cut.mayTake(write));
  }
}
