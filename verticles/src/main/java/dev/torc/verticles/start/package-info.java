/**
 * What a node settles with its peers before any of its parts runs: its identity, its cluster key and its membership. It
 * also asks whether its data directory is the latest.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.start.Inquiry}, {@link dev.torc.verticles.start.FormerIdentity},
 * {@link dev.torc.verticles.start.Joining}.
 */
package dev.torc.verticles.start;
