/**
 * What the path of a command needs from its node. The event loops of a real node implement it, and so does the
 * simulation.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.path.port.Loop}, {@link dev.torc.cluster.path.port.Requests}.
 */
package dev.torc.cluster.path.port;
