/**
 * The memory that clients hold: commands that have not run, what commands and connections make and keep, and replies
 * that have not been read. All connections of a node share the limits.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.memory.Reservation}, {@link dev.torc.verticles.client.memory.InputHold},
 * {@link dev.torc.cluster.path.order.ReplyHold}.
 */
package dev.torc.verticles.client.memory;
