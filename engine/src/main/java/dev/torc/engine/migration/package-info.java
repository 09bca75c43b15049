/**
 * The states of acceptors that formats 1 and 2 have left on the disk. The core's migration decides what becomes of
 * them. No request imports this package.
 *
 * <p>
 * Read first: {@link dev.torc.engine.migration.FormerStates}.
 */
package dev.torc.engine.migration;
