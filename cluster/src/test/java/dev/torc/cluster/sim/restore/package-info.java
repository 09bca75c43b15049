/**
 * The restore to a moment. Clients write under faults while the nodes upload their changes. The state at many moments
 * is then restored, and compared with what the clients have sent and received.
 *
 * <p>
 * Read first: {@code RestoreSimulation}, {@code History}.
 */
package dev.torc.cluster.sim.restore;
