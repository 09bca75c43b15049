/**
 * Who a node is when it starts: a founder, a new member, a former member on another disk, or a member that continues.
 * One state machine decides that from the data directory and from the answers of other nodes. It also decides when the
 * node must start again, stop, or set its files aside.
 *
 * <p>
 * Start with {@link dev.torc.cluster.membership.start.Start}, then read
 * {@link dev.torc.cluster.membership.start.StartEffect}.
 */
package dev.torc.cluster.membership.start;
