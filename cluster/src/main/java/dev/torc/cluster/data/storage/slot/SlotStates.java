package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotSet;
import java.util.stream.IntStream;

/**
 * The state of a store's slots. Any thread may ask. The answer may be out of date: a slot that was whole a moment ago
 * may have lost data since.
 */
public interface SlotStates {
  Wholeness wholeness(int slot);

  /**
   * Whether the store still looks for data of the slot in a damaged database of its own. Until that ends, the slot is
   * not whole, and there is no use in catching up.
   */
  default boolean awaitsSalvage(int slot) {
    return false;
  }

  /**
   * What catching up must bring. An owner that stays has a whole slot, and may still have to take what the other owners
   * hold before the slot is handed over ({@link dev.torc.cluster.data.storage.SlotStep.Gain}).
   */
  default Wholeness lacking(int slot) {
    return wholeness(slot);
  }

  /**
   * The epoch of the slot's last {@link dev.torc.cluster.data.storage.SlotStep.Gain}; 0 if there was none. Only that of
   * a new owner survives a restart.
   */
  default long gainedIn(int slot) {
    return 0;
  }

  /**
   * Whether the operator has accepted the slot's present loss
   * ({@link dev.torc.cluster.data.storage.SlotStep.AcceptLoss}).
   */
  default boolean isLossAccepted(int slot) {
    return false;
  }

  /** Whether the slot may have lost synced writes, and only other replicas or the operator can end that state. */
  default boolean needsProof(int slot) {
    return isCatchingUp() && wholeness(slot).lacksPromises() && !awaitsSalvage(slot) && !isLossAccepted(slot);
  }

  /** All slots that {@link #needsProof need proof}. */
  default SlotSet needingProof() {
    return isCatchingUp() ? SlotSet.of(lackingSlots().filter(this::needsProof).toArray()) : SlotSet.NONE;
  }

  /** Whether the slot may lack acknowledged writes. */
  default boolean isCatchingUp(int slot) {
    return isCatchingUp() && wholeness(slot).isCatchingUp();
  }

  /** The first slot from this one on that lacks something; {@link Slot#COUNT} if there is none. */
  default int nextLacking(int from) {
    int slot = from;
    while (slot < Slot.COUNT && lacking(slot).isWhole()) {
      slot++;
    }
    return slot;
  }

  default IntStream lackingSlots() {
    return IntStream.iterate(nextLacking(0), slot -> slot < Slot.COUNT, slot -> nextLacking(slot + 1));
  }

  /** Whether any slot lacks something. */
  boolean isCatchingUp();
}
