/**
 * Operations on keys that the request does not name: scans, counts, and the deletion of all keys.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.keyspace.ScanCoordination} and
 * {@link dev.torc.cluster.quorum.keyspace.StrongCountCoordination}.
 */
package dev.torc.cluster.quorum.keyspace;
