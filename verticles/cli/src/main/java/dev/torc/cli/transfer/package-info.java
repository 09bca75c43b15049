/**
 * The command that imports data, and the order of its steps. It is a client of the cluster, and sends it ordinary
 * commands. Read {@link dev.torc.cli.transfer.ImportRun} and {@link dev.torc.cli.transfer.ImportIdentity} first.
 */
package dev.torc.cli.transfer;
