/**
 * What commands compute from values, without a keyspace: bits, HyperLogLogs, common subsequences, sorting and areas on
 * Earth. Each class stands alone, and gives the same results as Redis.
 */
package dev.torc.commands.algorithm;
