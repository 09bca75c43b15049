/**
 * The backups in a bucket or a mounted directory. {@link dev.torc.verticles.backup.archive.BackupTarget} stores named
 * objects there, and {@link dev.torc.verticles.backup.archive.BackupArchive} has their layout and their retention. This
 * package knows no running node.
 */
package dev.torc.verticles.backup.archive;
