package dev.torc.verticles.start;

import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** A node that only answers which members it knows. */
final class TellingPeer implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final AtomicReference<List<Member>> entries = new AtomicReference<>(List.of());

  TellingPeer() throws IOException {
    Thread.ofVirtual().start(this::serve);
  }

  int port() {
    return server.getLocalPort();
  }

  void says(Member... members) {
    entries.set(List.of(members));
  }

  private void serve() {
    while (!server.isClosed()) {
      try (var socket = server.accept()) {
        var frames = new FrameQueue(1 << 20, 1 << 20);
        frames.offer(GossipCodec.encode(new GossipMessage.State("torc", entries.get(), List.of())));
        socket.getOutputStream().write(frames.next());
        // Waits until the asking node closes the connection. If a socket is closed with unread data, its answer is
        // lost.
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException gone) {
        // Continues with the next connection.
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
