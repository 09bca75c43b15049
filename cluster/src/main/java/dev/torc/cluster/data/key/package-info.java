/**
 * A key and its place: the slot that Redis Cluster gives it, and the slot's token on the ring. The place does not
 * depend on the members.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.key.Key}, {@link dev.torc.cluster.data.key.Slot}.
 */
package dev.torc.cluster.data.key;
