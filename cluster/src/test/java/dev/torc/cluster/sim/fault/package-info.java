/**
 * The faults of a run. {@link dev.torc.cluster.sim.fault.FaultPlan} draws them as data before the run, and
 * {@link dev.torc.cluster.sim.fault.Nemesis} performs them. So a change of the nodes' code changes no fault of a seed.
 */
package dev.torc.cluster.sim.fault;
