/**
 * The background work of a node: hand-off of hints, anti-entropy, recovery and reaping run as tasks on this package.
 * Tasks send requests to stores and do not know each other.
 *
 * <p>
 * Start with {@link dev.torc.cluster.runtime.upkeep.BackgroundTask} and
 * {@link dev.torc.cluster.runtime.upkeep.TaskContext}. {@link dev.torc.cluster.runtime.upkeep.Upkeep} runs them, and
 * the {@link dev.torc.cluster.runtime.upkeep.Scheduler} of each shard decides when their steps are performed.
 */
package dev.torc.cluster.runtime.upkeep;
