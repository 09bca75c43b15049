/**
 * The requests of commands. Each gets the level, the policy and the session that hold for its keys and its client.
 * Ordered commands wait in the line of their connection.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.request.KeyRequests}, {@link dev.torc.verticles.client.request.Levels},
 * {@link dev.torc.verticles.client.request.Line}.
 */
package dev.torc.verticles.client.request;
