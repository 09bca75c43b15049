/**
 * Redis's format RDB: whole files for import and export, and single values for DUMP and RESTORE.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.rdb.RdbFile}, {@link dev.torc.protocol.rdb.DumpPayload}.
 */
package dev.torc.protocol.rdb;
