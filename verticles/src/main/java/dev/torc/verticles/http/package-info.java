/**
 * The HTTP port of a node. It serves metrics, the health of the node, and the console.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.http.HttpVerticle}.
 */
package dev.torc.verticles.http;
