/**
 * The state of each slot beside its records: the number of keys, the hash trees, and whether the slot is catching up.
 * The package also decides which of this state is valid after a restart.
 *
 * <p>
 * Read first: {@link dev.torc.engine.slot.SlotBook}, {@link dev.torc.engine.slot.HashForest},
 * {@link dev.torc.engine.slot.Incarnation}.
 */
package dev.torc.engine.slot;
