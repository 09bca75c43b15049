/**
 * The continuous upload of changes, from which a restore reaches a moment between two backups.
 * {@link dev.torc.verticles.backup.changes.ChangeUpload} sends the log of one node, and
 * {@link dev.torc.verticles.backup.changes.ChangeArchive} has its layout at the target.
 * {@link dev.torc.verticles.backup.changes.RestorePoint} chooses the backup and the moment of a restore.
 */
package dev.torc.verticles.backup.changes;
