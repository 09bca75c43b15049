/**
 * The files and the connections of a start. {@link dev.torc.cluster.membership.start.Start} makes all decisions.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.start.StartFiles}, {@link dev.torc.verticles.start.Inquiry}.
 */
package dev.torc.verticles.start;
