/**
 * A non-blocking client for Torc. It sends each request to a replica of its key, follows the changes of the cluster,
 * and repeats requests after failures. All types may be used from any thread.
 *
 * <p>
 * Read first: {@link dev.torc.client.TorcClient}, {@link dev.torc.client.TorcKeys}.
 */
package dev.torc.client;
