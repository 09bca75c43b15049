package dev.torc.verticles.config;

import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.memory.HeapPlan;
import dev.torc.verticles.security.PeerTls;
import java.util.Optional;

/**
 * The sockets between nodes.
 *
 * @param port TCP for replication, UDP for gossip
 * @param source the address from which the node connects to peers; if empty, the system chooses it
 * @param queueLimitBytes large messages that wait for all peers together, and all messages that wait for one; above
 *   this, more are held or refused
 * @param chunkBytes longer messages are sent in pieces of this size
 * @param frameLimitBytes the largest message that is accepted, once its pieces are joined
 * @param inputLimitBytes incomplete messages of all peers together; above this, their connections wait for each other
 * @param reconnectMinMillis the first pause before a lost connection is tried again
 * @param reconnectMaxMillis the longest such pause
 * @param tls the encryption of these connections
 */
public record PeerSettings(int port, Optional<String> source, long queueLimitBytes, int chunkBytes, int frameLimitBytes,
    long inputLimitBytes,
    long reconnectMinMillis, long reconnectMaxMillis, PeerTls tls) {

  public PeerSettings {
    Allowed.port("torc.peer.port", port);
    source.ifPresent(address -> Allowed.host("torc.peer.source", address));
    Allowed.bytes("torc.peer.queue-limit", queueLimitBytes, 1L << 20, 4L << 30);
    Allowed.bytes("torc.peer.chunk", chunkBytes, 4 << 10, 1 << 20);
    Allowed.bytes("torc.peer.frame-limit", frameLimitBytes, chunkBytes, 1L << 30);
    Allowed.bytes("torc.peer.input-limit", inputLimitBytes, 1L << 20, 1L << 40);
    Allowed.millis("torc.peer.reconnect-min", reconnectMinMillis, 10, 60_000);
    Allowed.millis("torc.peer.reconnect-max", reconnectMaxMillis, reconnectMinMillis, 60_000);
  }

  static PeerSettings from(Settings settings, int clientPort, HeapPlan heap) {
    return new PeerSettings(settings.autoOrPort("torc.peer.port", clientPort, 10_000),
        Optional.of(settings.text("torc.peer.source")).filter(address -> !address.isEmpty()),
        settings.autoOrBytes("torc.peer.queue-limit", heap.toPeersBytes()), settings.bytesInt("torc.peer.chunk"),
        settings.bytesInt("torc.peer.frame-limit"),
        settings.autoOrBytes("torc.peer.input-limit", heap.fromPeersBytes()),
        settings.millis("torc.peer.reconnect-min"),
        settings.millis("torc.peer.reconnect-max"), PeerTls.NONE);
  }

  PeerSettings with(PeerTls newTls) {
    return new PeerSettings(port, source, queueLimitBytes, chunkBytes, frameLimitBytes, inputLimitBytes,
        reconnectMinMillis, reconnectMaxMillis, newTls);
  }
}
