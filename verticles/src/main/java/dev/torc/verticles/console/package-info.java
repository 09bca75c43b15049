/**
 * The console: a page on the HTTP port that shows the whole cluster, and only reads. This package serves its files and
 * the JSON for which the page asks. The page itself is in the resources, under {@code console}.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.console.ConsoleRoutes}, {@link dev.torc.verticles.console.ClusterJson}.
 */
package dev.torc.verticles.console;
