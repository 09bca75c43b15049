/**
 * The ballots and votes of the Paxos by which the council agrees on the topology.
 *
 * <p>
 * Start with {@link dev.torc.cluster.paxos.AcceptorState}.
 */
package dev.torc.cluster.paxos;
