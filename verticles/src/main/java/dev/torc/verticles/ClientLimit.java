package dev.torc.verticles;

import dev.torc.engine.config.OpenFiles;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.http.HttpVerticle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The number of clients that the process may have, beside the files of the database, the connections of peers and the
 * node's own files.
 */
final class ClientLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ClientLimit.class);
  /** Libraries, logs, listening sockets, connections that are refused, and those of HTTP. */
  private static final int OWN_FILES = 112 + ClientRegistry.REFUSED + HttpVerticle.MOST_CONNECTIONS;
  private static final int MOST = 1_000_000;
  private static final int FEWEST_PEERS = 4;
  private static final int FEWEST = 16;

  private ClientLimit() {}

  /** @param members of the cluster, as far as the node knows them */
  static int most(NodeConfig config, int members, OpenFiles files) {
    int peers = Math.max(FEWEST_PEERS, Math.max(members, config.cluster().expect()));
    // Each event loop connects to each peer, and each peer's event loops to this node.
    long peerFiles = 2L * config.loops().eventLoops() * peers;
    int most = Math.clamp(files.others() - OWN_FILES - peerFiles, FEWEST, MOST);
    if (most < config.client().maxClients()) {
      LOG.warn("at most {} clients fit, not client.max-clients = {}: the process may have {} open files (ulimit -n)",
          most, config.client().maxClients(), files.limit());
    }
    return most;
  }
}
