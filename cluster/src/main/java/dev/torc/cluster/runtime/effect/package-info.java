/**
 * The effects that the core returns to the shell. Messages of one event to the same node are combined into one.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.runtime.effect.Effect}, {@link dev.torc.cluster.runtime.effect.Bundles}.
 */
package dev.torc.cluster.runtime.effect;
