package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import java.util.List;
import java.util.Optional;

/** The answers to a {@link HintStep}. */
public sealed interface HintAnswer extends StoreAnswer {

  /** @param reached empty if there are no further hints. A page may be empty without being the last one */
  record Listed(List<Pending> hints, Optional<Reached> reached) implements HintAnswer {
    public boolean isLast() { return reached.isEmpty(); }
  }

  /** The last hint of a page, or a deleted one at which an empty page has ended. */
  record Reached(Key key, long sinceMillis) {
    public static Reached of(Pending last) {
      return new Reached(last.key(), last.hint().sinceMillis());
    }
  }

  /**
   * One hint.
   *
   * @param bytes as counted in the {@link Tally}
   */
  record Pending(NodeId owner, Key key, Hint hint, long bytes) {}

  /**
   * The number of hints.
   *
   * @param owners those with hints, by id
   * @param oldestMillis wall time at which the oldest hint began, by this node's clock; {@link #NONE} without hints
   * @param missed the owners of hints that were handed over, only noted or refused, by id
   * @param strays of how many slots the node holds records that it does not own any more. They are like hints for the
   *   owners
   */
  record Tally(List<Owed> owners, long oldestMillis, List<Missed> missed, int strays) implements HintAnswer {
    public static final long NONE = Long.MAX_VALUE;

    public Tally {
      owners = List.copyOf(owners);
      missed = List.copyOf(missed);
    }

    public Tally(List<Owed> owners, long oldestMillis) {
      this(owners, oldestMillis, List.of(), 0);
    }

    /** Whether the node holds nothing for others. */
    public boolean isEmpty() {
      return owners.isEmpty() && strays == 0;
    }

    public long bytes() {
      return owners.stream().mapToLong(Owed::bytes).sum();
    }
  }

  /**
   * The hints of one owner.
   *
   * @param bytes approximate size on disk
   */
  record Owed(NodeId owner, long hints, long bytes) {}

  /**
   * An owner that did not get all its hints.
   *
   * @param lastMillis wall time at which it last missed one
   */
  record Missed(NodeId owner, long lastMillis) {}
}
