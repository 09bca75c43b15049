/**
 * Which executor gets an ordered request, and when that executor is passed over. Safety does not depend on this
 * package.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.commit.route.Course}, {@link dev.torc.cluster.commit.route.Routes},
 * {@link dev.torc.cluster.commit.route.ExecutorWatch}.
 */
package dev.torc.cluster.commit.route;
