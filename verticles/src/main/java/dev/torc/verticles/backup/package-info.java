/**
 * Backups in a bucket or a mounted directory. {@link dev.torc.verticles.backup.BackupArchive} has the layout there,
 * {@link dev.torc.verticles.backup.BackupRun} makes one backup, and {@link dev.torc.verticles.backup.CopyUpload} is the
 * part of one node. {@link dev.torc.verticles.backup.ClusterSnapshot} reads such copies for an export. All of it
 * blocks, on threads of its own.
 */
package dev.torc.verticles.backup;
