/**
 * Encryption between nodes and towards clients: certificates and keys from files, TLS for the connections of peers, and
 * sealed datagrams for gossip. Also the cluster key, and the handshake that proves it.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.security.Certificates}, {@link dev.torc.verticles.security.ClusterKey},
 * {@link dev.torc.verticles.security.Handshake}.
 */
package dev.torc.verticles.security;
