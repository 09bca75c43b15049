/**
 * Reads a running cluster or a backup into an RDB file. The import of a backup begins with such an export. Read
 * {@link dev.torc.cli.transfer.export.ExportCommand} and {@link dev.torc.cli.transfer.export.BackupNode} first.
 */
package dev.torc.cli.transfer.export;
