/**
 * What programs rely on in Redis, on real nodes: atomic commands, pipelines in order, scripts on any keys, and the
 * tests of Redis itself. Some tests kill or suspend a node, or ask for more than a node has.
 *
 * <p>
 * Read first: {@link dev.torc.compat.ordered.Idiom}, {@link dev.torc.compat.ordered.FailoverTest}.
 */
package dev.torc.compat.ordered;
