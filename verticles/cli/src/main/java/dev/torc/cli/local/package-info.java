/**
 * The nodes of a cluster that runs on this machine: their directories, processes and ports. A data directory records
 * how many nodes it has, so that each command finds them again. Part of the nodes can be cut off from the others.
 *
 * <p>
 * Read first: {@link dev.torc.cli.local.LocalCluster}, {@link dev.torc.cli.local.NodeHome}.
 */
package dev.torc.cli.local;
