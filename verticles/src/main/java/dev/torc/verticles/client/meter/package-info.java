/**
 * Counts what clients do: commands by name, outcome and time, the slow ones, and the keys that most requests use.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.meter.CommandMeters}, {@link dev.torc.verticles.client.meter.SlowLog},
 * {@link dev.torc.verticles.client.meter.HotKeys}.
 */
package dev.torc.verticles.client.meter;
