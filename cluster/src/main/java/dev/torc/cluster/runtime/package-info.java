/**
 * How the state machines of the other groups run. They return effects to the shell, and those of the background run as
 * tasks.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.runtime.effect.Effect}, {@link dev.torc.cluster.runtime.upkeep.Upkeep}.
 */
package dev.torc.cluster.runtime;
