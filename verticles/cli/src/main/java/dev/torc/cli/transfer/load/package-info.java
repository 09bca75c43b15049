/**
 * Writes the keys, siblings and libraries of a snapshot into the cluster. Each write may be repeated. Read
 * {@link dev.torc.cli.transfer.load.KeyLoader} and {@link dev.torc.cli.transfer.load.SmallKeyLoad} first.
 */
package dev.torc.cli.transfer.load;
