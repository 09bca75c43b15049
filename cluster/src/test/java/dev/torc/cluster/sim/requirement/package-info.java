/**
 * Clients that draw from the whole command table, with policies, levels, sessions and databases. Each is alone on its
 * keys, so one Redis server is their model. A command must have the reply of that model whenever the manual promises
 * that it sees all earlier writes.
 *
 * <p>
 * Read {@link dev.torc.cluster.sim.requirement.Tenant} first, then {@link dev.torc.cluster.sim.requirement.Promises}
 * and {@link dev.torc.cluster.sim.requirement.ReplyJudge}.
 */
package dev.torc.cluster.sim.requirement;
