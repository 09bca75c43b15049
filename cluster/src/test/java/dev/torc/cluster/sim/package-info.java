/**
 * A whole cluster runs on one thread under one seed. The core is the real one; network, disks, clocks and clients are
 * simulated. After a time with faults everything heals, and each {@link dev.torc.cluster.sim.kernel.Invariant} must
 * hold.
 *
 * <p>
 * Read {@link dev.torc.cluster.sim.Simulation} first, then {@link dev.torc.cluster.sim.fault.Nemesis}, which causes the
 * faults. {@code deploy/torc sim SEED} prints the trace of one seed.
 */
package dev.torc.cluster.sim;
