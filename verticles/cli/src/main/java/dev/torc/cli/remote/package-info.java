/**
 * The commands that ask a running node: for its status, for a backup, or for a change of the topology.
 *
 * <p>
 * Read first: {@link dev.torc.cli.remote.AskedNode}, {@link dev.torc.cli.remote.ChangeCommand}.
 */
package dev.torc.cli.remote;
