/**
 * {@link dev.torc.cluster.table.LongTable}, the table by 64-bit ids that coordinators and ledgers use on their hot
 * paths.
 */
package dev.torc.cluster.table;
