/**
 * Dotted version vectors: what a replica holds of a key, and how the records of two replicas are merged.
 *
 * <p>
 * Start with {@link dev.torc.cluster.data.version.StoredRecord}, then read
 * {@link dev.torc.cluster.data.version.VersionVector} and {@link dev.torc.cluster.data.version.Causality}.
 */
package dev.torc.cluster.data.version;
