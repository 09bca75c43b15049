/**
 * What clients get without a command: published messages, keyspace events, and the invalidations of their caches.
 *
 * <p>
 * Read first: {@code broadcast}.
 */
package dev.torc.cluster.pubsub;
