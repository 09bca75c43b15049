/**
 * How the nodes of a cluster make a backup, or a snapshot for an export. {@link dev.torc.verticles.backup.BackupRun}
 * leads one backup, {@link dev.torc.verticles.backup.CopyUpload} is the part of one node, and
 * {@link dev.torc.verticles.backup.ClusterSnapshot} reads such copies. All of it blocks, on threads of its own.
 */
package dev.torc.verticles.backup;
