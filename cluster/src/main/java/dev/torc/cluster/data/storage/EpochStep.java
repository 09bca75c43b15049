package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A step with the epoch by which its receivers were chosen. A step without one counts as of the first epoch, so a
 * cluster whose nodes never changed sends none.
 *
 * <p>
 * The store compares the epoch and performs the step as one. If only the coordinator compared it, the step could wait
 * in the store's queue and be performed after the slot has got other owners.
 */
public record EpochStep(long epoch, StoreStep step) implements StoreStep {
  public EpochStep {
    if (epoch < Topology.FIRST_EPOCH || step instanceof EpochStep) {
      throw new IllegalArgumentException("epoch " + epoch + " of " + step);
    }
  }

  public static StoreStep of(long epoch, StoreStep step) {
    return epoch == Topology.FIRST_EPOCH ? step : new EpochStep(epoch, step);
  }

  /**
   * The same for a request of a client. It gets the earliest epoch in which its slot had the same owners. So a receiver
   * that does not follow the latest epoch yet need not wait for it, unless the slot itself has moved.
   *
   * @param ring of the sender. If it is older than the epoch, the sender cannot know since when the owners are the same
   */
  public static StoreStep of(long epoch, StoreStep step, Ring ring) {
    if (epoch == Topology.FIRST_EPOCH) {
      return step;
    }
    return switch (step) {
      case OnKey onKey when ring.epoch() >= epoch -> of(Math.min(epoch, ring.since(onKey.key().slot())), step);
      case Look look when ring.epoch() >= epoch -> of(Math.min(epoch, ring.since(look.key().slot())), step);
      default -> of(epoch, step);
    };
  }

  public static long epochOf(StoreStep step) {
    return step instanceof EpochStep it ? it.epoch : Topology.FIRST_EPOCH;
  }

  /** The step itself. */
  public static StoreStep within(StoreStep step) {
    return step instanceof EpochStep it ? it.step : step;
  }

  /**
   * The steps themselves, for a store that performs them one behind the other. A step that is outdated stays an
   * {@link EpochStep}, and is answered with {@link StoreAnswer.Moved}.
   */
  public static List<StoreStep> admitted(List<StoreStep> steps, Ring ring) {
    if (ring.epoch() == Topology.FIRST_EPOCH) {
      return steps;
    }
    var admitted = new ArrayList<StoreStep>(steps.size());
    for (var step : steps) {
      admitted.add(isOutdated(step, ring) ? new EpochStep(epochOf(step), within(step)) : within(step));
    }
    return admitted;
  }

  /** Whether the slot of the step has other owners by now than the sender knew. */
  public static boolean isOutdated(StoreStep step, Ring ring) {
    if (ring.epoch() == Topology.FIRST_EPOCH) {
      return false;
    }
    return switch (within(step)) {
      case LoanStep.Return any -> false;
      case OnKey onKey -> ring.since(onKey.key().slot()) > epochOf(step);
      case Look look -> ring.since(look.key().slot()) > epochOf(step);
      case FetchPage page -> ring.since(page.key().slot()) > epochOf(step);
      case FetchRange range -> ring.since(range.key().slot()) > epochOf(step);
      case SumElements sum -> ring.since(sum.key().slot()) > epochOf(step);
      case Scan scan -> scan.ranges().stream().anyMatch(range -> hasMoved(range, epochOf(step), ring));
      case CountWithHashes count -> count.ranges().stream().anyMatch(range -> hasMoved(range, epochOf(step), ring));
      case HintStep.Keep hint -> isForFormerOwner(hint, epochOf(step), ring);
      case HintStep.PutKept hint -> isForFormerOwner(hint, epochOf(step), ring);
      case ReapStep reap -> ring.since(reap.key().slot()) > epochOf(step);
      case SlotStep.OnSlot onSlot -> ring.since(onSlot.slot()) > epochOf(step);
      case SlotStep.Records listing -> hasMoved(listing.range(), epochOf(step), ring);
      case TreeStep.Compare compare -> compare.isWithinSlots() && compare.nodes().stream()
          .anyMatch(shown -> ring.since(TreeNodes.firstSlot(shown.node())) > epochOf(step));
      default -> false;
    };
  }

  private static boolean hasMoved(SlotRange slots, long epoch, Ring ring) {
    return ring.epoch() > epoch
        && IntStream.rangeClosed(slots.from(), slots.to()).anyMatch(slot -> ring.since(slot) > epoch);
  }

  /** Reaping waits only for hints that are for replicas. So one for a former replica could outlive a tombstone. */
  private static boolean isForFormerOwner(HintStep.OnKey hint, long epoch, Ring ring) {
    int slot = hint.key().slot();
    return ring.since(slot) > epoch && !hint.owners().stream().allMatch(ring.preferenceList(slot, 0)::contains);
  }

  @Override
  public boolean isSynced() { return step.isSynced(); }

  @Override
  public boolean isBackground() { return step.isBackground(); }

  @Override
  public boolean storesValue() {
    return step.storesValue();
  }

  @Override
  public long valueBytes() {
    return step.valueBytes();
  }
}
