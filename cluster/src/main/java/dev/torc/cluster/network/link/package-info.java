/**
 * What an event loop knows of its links to other nodes. Each time that depends on the network derives from it. Read
 * {@link dev.torc.cluster.network.link.PeerEstimates} first.
 */
package dev.torc.cluster.network.link;
