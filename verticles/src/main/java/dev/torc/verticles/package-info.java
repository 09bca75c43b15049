/**
 * One node: this package creates its parts, starts them and stops them. The module holds sockets, event loops, timers
 * and the process; these shells perform effects and decide nothing.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.TorcNode}, {@link dev.torc.verticles.LoopVerticle},
 * {@link dev.torc.verticles.NodeLife}.
 */
package dev.torc.verticles;
