package dev.torc.verticles.security;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * TLS for the connections between nodes. Both sides show a certificate.
 *
 * <p>
 * While security is switched on in a running cluster, some nodes have TLS and others do not. A node in the mode
 * {@link Mode#OPTIONAL} accepts connections with and without TLS on the same port. The first byte tells them apart.
 */
public final class PeerTls {
  public static final PeerTls NONE = new PeerTls(Mode.NO, Optional.empty());
  private static final String HANDLER = "tls";

  /** Whether connections between nodes use TLS, and gossip is sealed. */
  public enum Mode {
    NO,
    OPTIONAL,
    REQUIRED
  }

  private final Mode mode;
  private final Optional<Contexts> contexts;

  private record Contexts(SslContext server, SslContext client, SSLContext blocking) {}

  private PeerTls(Mode mode, Optional<Contexts> contexts) {
    this.mode = mode;
    this.contexts = contexts;
  }

  public static PeerTls of(Mode mode, Certificates certificates) {
    if (mode == Mode.NO) {
      return NONE;
    }
    try {
      var engine = certificates.engine();
      var server = engine.applyTo(SslContextBuilder.forServer(certificates.key())).trustManager(certificates.peers())
          .clientAuth(ClientAuth.REQUIRE).build();
      var client = engine.applyTo(SslContextBuilder.forClient()).keyManager(certificates.key())
          .trustManager(certificates.peers()).endpointIdentificationAlgorithm(null).build();
      return new PeerTls(mode, Optional.of(new Contexts(server, client, certificates.toPeers())));
    } catch (SSLException missing) {
      throw new IllegalStateException("this Java has no TLS", missing);
    }
  }

  public Mode mode() {
    return mode;
  }

  /** Whether the first attempt to connect to a node uses TLS. */
  public boolean isFirstSecure() {
    return mode != Mode.NO;
  }

  /** Whether the next attempt uses TLS, after one that the peer has ended without an answer. */
  public boolean isNextSecure(boolean wasSecure) {
    return mode == Mode.OPTIONAL ? !wasSecure : wasSecure;
  }

  /** To be called before the socket has received anything. */
  public void accept(NetSocket socket) {
    contexts.ifPresent(it -> {
      var channel = ((NetSocketInternal) socket).channelHandlerContext().channel();
      channel.pipeline().addFirst(HANDLER,
          mode == Mode.OPTIONAL ? new OptionalSslHandler(it.server) : it.server.newHandler(channel.alloc()));
    });
  }

  /** Begins TLS on a new connection, and waits for the end of the handshake. */
  public Socket connect(Socket socket, boolean isSecure) throws IOException {
    if (!isSecure) {
      return socket;
    }
    var secure = (SSLSocket) contexts.orElseThrow().blocking.getSocketFactory().createSocket(socket,
        socket.getInetAddress().getHostAddress(), socket.getPort(), true);
    secure.startHandshake();
    return secure;
  }

  /** Begins TLS on a new connection. What is written waits for the end of the handshake. */
  public void connect(NetSocket socket, boolean isSecure) {
    if (isSecure) {
      var channel = ((NetSocketInternal) socket).channelHandlerContext().channel();
      channel.pipeline().addFirst(HANDLER, contexts.orElseThrow().client.newHandler(channel.alloc()));
    }
  }
}
