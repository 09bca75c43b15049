/**
 * {@link dev.torc.cluster.data.table.LongTable}, the table by 64-bit ids that coordinators and ledgers use on their hot
 * paths.
 */
package dev.torc.cluster.data.table;
