/**
 * Sessions of clients. A session gives read-your-writes and similar guarantees, also across connections and nodes. The
 * package also holds the recent writes of a connection for WAIT.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.session.Session}, {@link dev.torc.cluster.quorum.session.SessionRules}.
 */
package dev.torc.cluster.quorum.session;
