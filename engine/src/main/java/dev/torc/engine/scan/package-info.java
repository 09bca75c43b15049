/**
 * Reads of many committed keys, one page at a time. They serve scans of clients, the comparison of replicas, the
 * delivery of hints and the removal of deletions. If a page meets a disk error, the whole page fails. The counts and
 * indexes that keep reads of collections short are here too.
 *
 * <p>
 * Read first: {@link dev.torc.engine.scan.Listings}, {@link dev.torc.engine.scan.CollectionCounts}.
 */
package dev.torc.engine.scan;
