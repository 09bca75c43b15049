/**
 * The time in the core. The core reads no clock: every event carries its {@link dev.torc.cluster.data.time.Moment}.
 *
 * <p>
 * {@link dev.torc.cluster.data.time.HybridClock} makes the timestamps of writes, and
 * {@link dev.torc.cluster.data.time.DeadlineQueue} holds deadlines.
 */
package dev.torc.cluster.data.time;
