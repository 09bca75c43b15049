/**
 * Anti-entropy: replicas compare their records all the time and repair differences, even of keys that no client reads.
 * They compare trees of hashes, so equal replicas exchange only a few bytes.
 *
 * <p>
 * Start with {@link dev.torc.cluster.repair.antientropy.AntiEntropy}, which decides when to compare with which peer.
 * {@link dev.torc.cluster.repair.antientropy.TreeExchange} is one comparison.
 */
package dev.torc.cluster.repair.antientropy;
