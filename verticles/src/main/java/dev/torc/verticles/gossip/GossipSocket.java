package dev.torc.verticles.gossip;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.internal.VertxInternal;

/**
 * Opens the socket of gossip on the thread that accepts connections, which is nearly idle. Vert.x reads one datagram in
 * each turn of an event loop, and a turn of a busy loop can last a second. There, a node would hear no member.
 */
public final class GossipSocket {
  private GossipSocket() {}

  /** The result completes on the context of the caller. */
  public static Future<DatagramSocket> open(Vertx vertx) {
    var owner = (VertxInternal) vertx;
    var opened = owner.<DatagramSocket>promise();
    var acceptor = owner.contextBuilder().withEventLoop(owner.acceptorEventLoopGroup().next()).build();
    acceptor.runOnContext(nothing -> {
      try {
        opened.complete(create(vertx));
      } catch (RuntimeException failed) {
        opened.fail(failed);
      }
    });
    return opened.future();
  }

  /** With the transport nio, a socket has one family. That of IPv6 also serves IPv4, but a machine may lack it. */
  private static DatagramSocket create(Vertx vertx) {
    try {
      return vertx.createDatagramSocket(new DatagramSocketOptions().setIpV6(true));
    } catch (UnsupportedOperationException withoutIpV6) {
      return vertx.createDatagramSocket();
    }
  }
}
