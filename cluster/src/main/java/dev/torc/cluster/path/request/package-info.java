/**
 * The requests of commands, and the replies to their outcomes. Each request gets the level, the policy and the session
 * that hold for its key and its client.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.path.request.KeyRequests}, {@link dev.torc.cluster.path.request.Prerequisites}.
 */
package dev.torc.cluster.path.request;
