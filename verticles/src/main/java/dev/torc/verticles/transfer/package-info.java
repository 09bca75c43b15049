/**
 * Reads all keys of a server through ordinary commands, whether that is Redis or Torc. An import, a comparison, an
 * export and SYNC share it. Read {@link dev.torc.verticles.transfer.KeyScanner} and
 * {@link dev.torc.verticles.transfer.RdbExport} first.
 */
package dev.torc.verticles.transfer;
