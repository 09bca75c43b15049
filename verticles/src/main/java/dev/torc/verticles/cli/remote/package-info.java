/**
 * The commands that ask a running node: for its status, for a backup, or for a change of the topology.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.cli.remote.AskedNode}, {@link dev.torc.verticles.cli.remote.ChangeCommand}.
 */
package dev.torc.verticles.cli.remote;
