/**
 * The ring as a running node reports it. The view comes from {@code INFO torc} over a plain socket, and is printed as a
 * table. The repairs that the replicas have still to do follow from the views of all nodes.
 *
 * <p>
 * Read first: {@link dev.torc.cli.ring.NodeQuery}, {@link dev.torc.cli.ring.RingView}.
 */
package dev.torc.cli.ring;
