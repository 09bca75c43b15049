/**
 * The clients and the oracle of the first contract: Redis's commands behave as on one server that loses no write. The
 * clients know no level and no command of Torc. The package opens no connection, so the simulation and real nodes share
 * it.
 *
 * <p>
 * Read {@link dev.torc.cluster.sim.oneserver.OneServerOracle} first, then
 * {@link dev.torc.cluster.sim.oneserver.OneServerWorkload}.
 */
package dev.torc.cluster.sim.oneserver;
