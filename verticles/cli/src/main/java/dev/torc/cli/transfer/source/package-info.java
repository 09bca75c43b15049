/**
 * Reads keys and commands from the files and servers of Redis. It writes nothing into the cluster. Read
 * {@link dev.torc.cli.transfer.source.FileSource} and {@link dev.torc.cli.transfer.source.ReplicaLink} first.
 */
package dev.torc.cli.transfer.source;
