/**
 * The figures of a node that are not about commands, for {@code /metrics} and INFO.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.metrics.NodeMetrics}.
 */
package dev.torc.verticles.metrics;
