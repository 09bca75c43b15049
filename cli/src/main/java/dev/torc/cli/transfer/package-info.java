/**
 * The commands that move data in from Redis and out again. They are clients of the cluster, and send it ordinary
 * commands. Read {@link dev.torc.cli.transfer.ImportRun}, {@link dev.torc.cli.transfer.KeyLoader} and
 * {@link dev.torc.cli.transfer.Replay} first.
 */
package dev.torc.cli.transfer;
