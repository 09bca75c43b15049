/**
 * One node: this package creates its parts, starts them and stops them. The module holds sockets, event loops, timers
 * and the process. These shells perform the effects of the core; ARCHITECTURE.md lists the decisions that they make.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.TorcNode}, {@link dev.torc.verticles.LoopVerticle},
 * {@link dev.torc.verticles.NodeLife}.
 */
package dev.torc.verticles;
