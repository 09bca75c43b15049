/**
 * How a node gets the cluster key, passes it on, and proves it in single questions to other nodes. The rule for members
 * is {@link dev.torc.cluster.membership.gossip.KeySpread}. This package performs it, and finds the key for a new node.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.admission.KeySearch}, {@link dev.torc.verticles.admission.KeyKeeping}.
 */
package dev.torc.verticles.admission;
