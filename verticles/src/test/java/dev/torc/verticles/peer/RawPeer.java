package dev.torc.verticles.peer;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.LinkSignal;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.bytes.FrameAssembler;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The other end of a connection between nodes, controlled by the test. It answers pings while it reads. */
final class RawPeer implements AutoCloseable {
  static final NodeId ID = new NodeId(99);
  static final int CHUNK = 64 << 10;
  private static final int PATIENCE_MILLIS = 60_000;

  final FrameQueue outgoing = new FrameQueue(CHUNK, 64 << 20);
  private final FrameAssembler incoming = new FrameAssembler(CHUNK + 64, 64 << 20);
  private final Deque<byte[]> arrived = new ArrayDeque<>();
  private final Socket socket;
  private final CountDownLatch ended = new CountDownLatch(1);

  RawPeer(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(PATIENCE_MILLIS);
  }

  static RawPeer to(int port) throws IOException {
    return new RawPeer(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  static RawPeer welcomedBy(int port) throws IOException {
    var peer = to(port);
    peer.send(new PeerHello("torc", ID, Format.CURRENT).encode());
    PeerHello.decode(peer.receiveBytes());
    return peer.showingLife();
  }

  /** From now on its connection lives, however long the test reads nothing. */
  RawPeer showingLife() {
    Thread.ofVirtual().start(() -> {
      try {
        while (!ended.await(500, TimeUnit.MILLISECONDS)) {
          signal(LinkSignal.ALIVE);
        }
      } catch (InterruptedException | UncheckedIOException closed) {
        ended.countDown();
      }
    });
    return this;
  }

  void signal(LinkSignal signal) {
    var frames = new FrameQueue(CHUNK, CHUNK);
    frames.offer(signal.encode());
    sendRaw(frames.next());
  }

  RawPeer send(PeerMessage... messages) {
    Arrays.stream(messages).map(PeerCodec::encode).forEach(outgoing::offer);
    while (!outgoing.isEmpty()) {
      sendNext();
    }
    return this;
  }

  /** Sends some pieces of a large message. */
  void begin(PeerMessage large) {
    outgoing.offer(PeerCodec.encode(large));
    for (int i = 0; i < 8; i++) {
      sendNext();
    }
  }

  void send(byte[] message) {
    outgoing.offer(message);
    sendNext();
  }

  /** Sends the small messages that wait, and one chunk. */
  void sendNext() {
    sendRaw(outgoing.next());
  }

  synchronized void sendRaw(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  PeerMessage receive() {
    return PeerCodec.decode(receiveBytes());
  }

  PeerMessage.Single receiveSingle() {
    return (PeerMessage.Single) receive();
  }

  PeerMessage.Together receiveTogether() {
    return (PeerMessage.Together) receive();
  }

  /** The next message that is no signal. */
  byte[] receiveBytes() {
    while (true) {
      var message = receiveAny();
      var signal = LinkSignal.in(message);
      if (signal.isEmpty()) {
        return message;
      } else if (signal.get() == LinkSignal.PING) {
        signal(LinkSignal.PONG);
      }
    }
  }

  LinkSignal receiveSignal() {
    return LinkSignal.in(receiveAny()).orElseThrow();
  }

  /** The bytes of large messages that have arrived in part. */
  long unfinishedBytes() {
    return incoming.unfinishedBytes();
  }

  byte[] receiveAny() {
    while (arrived.isEmpty()) {
      var bytes = read();
      if (bytes.length == 0) {
        throw new IllegalStateException("closed by the node");
      }
      arrived.addAll(incoming.feed(bytes));
    }
    return arrived.poll();
  }

  /** Whether only signals come before the end. */
  boolean isAtEnd() {
    while (arrived.stream().allMatch(message -> LinkSignal.in(message).isPresent())) {
      var bytes = read();
      if (bytes.length == 0) {
        return true;
      }
      arrived.addAll(incoming.feed(bytes));
    }
    return false;
  }

  private byte[] read() {
    try {
      var buffer = new byte[1 << 16];
      int count = socket.getInputStream().read(buffer);
      return Arrays.copyOf(buffer, Math.max(0, count));
    } catch (SocketException reset) {
      return new byte[0];
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() {
    hangUp();
  }

  void hangUp() {
    ended.countDown();
    try {
      socket.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
