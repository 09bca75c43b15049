/**
 * What the steps of an import or an export share: the cluster, the report and the saved progress. Read
 * {@link dev.torc.cli.transfer.context.ImportContext} and {@link dev.torc.cli.transfer.context.ImportState} first.
 */
package dev.torc.cli.transfer.context;
