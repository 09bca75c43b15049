package dev.torc.verticles.peer;

import dev.torc.cluster.wire.bytes.FrameAssembler;
import dev.torc.cluster.wire.bytes.FrameQueue;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.gossip.Cable;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.SocketWrites;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.security.RefusalLog;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A connection between two nodes, in either direction. The messages of one turn of the loop are sent together. */
final class FrameSocket {
  private static final int FRAME_ROOM = 64;
  /** Small messages that may wait without counting in the memory for all peers. */
  private static final int UNCOUNTED_BYTES = 1 << 20;

  private final Vertx vertx;
  private final Cable cable;
  private final NetSocket socket;
  private final LoopTurn turn;
  private final FrameQueue outgoing;
  private final FrameAssembler incoming;
  private final Consumer<byte[]> onMessage;
  private final ByteBudget toPeers;
  private final ByteBudget.Share largeOut;
  private final ByteBudget.Share unfinished;
  private final int chunkBytes;
  private Runnable closed = () -> {};
  private Runnable drained = () -> {};
  private volatile boolean ended;
  private boolean holdsOut;
  private boolean holdsIn;
  private boolean leaving;
  private boolean moved;
  private boolean isRefused;
  private boolean takesLarge;

  /** @param onMessage receives each message; if it throws {@link MalformedException}, the connection is closed */
  FrameSocket(NetSocket socket, LoopTurn turn, PeerSettings settings, NodeMemory memory, Context context,
      Consumer<byte[]> onMessage) {
    this.vertx = context.owner();
    this.cable = Cable.of(vertx);
    this.socket = socket;
    this.turn = turn;
    this.onMessage = onMessage;
    this.toPeers = memory.toPeers();
    this.largeOut = memory.toPeers().share(() -> {});
    this.unfinished = memory.fromPeers().share(() -> context.runOnContext(nothing -> socket.resume()));
    this.chunkBytes = settings.chunkBytes();
    socket.closeHandler(nothing -> onClosed());
    this.outgoing = new FrameQueue(settings.chunkBytes(), settings.queueLimitBytes(), settings.frameLimitBytes());
    this.incoming = new FrameAssembler(settings.chunkBytes() + FRAME_ROOM, settings.frameLimitBytes());
    socket.setWriteQueueMaxSize(4 * settings.chunkBytes());
    socket.handler(this::onData);
    socket.drainHandler(nothing -> write());
    socket.exceptionHandler(broken -> RefusalLog.of(vertx, PeerTls.class).onFailure(host(), broken));
  }

  boolean send(byte[] message) {
    return send(new ByteWriter(message));
  }

  /** False if too many bytes are already waiting. */
  boolean send(ByteWriter message) {
    boolean taken = queue(message);
    if (taken) {
      sendQueued();
    }
    return taken;
  }

  /** As {@link #send(ByteWriter)}, but the message waits for the next one that is sent, or for {@link #sendQueued}. */
  boolean queue(ByteWriter message) {
    return !ended && hasRoomFor(message.size()) && outgoing.offer(message);
  }

  /**
   * Sends a message behind all that were sent in this way. False if there is no room for it now.
   *
   * @param message is encoded only if there is room
   */
  boolean sendInOrder(int bytes, Supplier<ByteWriter> message) {
    boolean isLarge = bytes > chunkBytes || outgoing.holdsBack();
    boolean isTaken = !ended && (isLarge ? reserve(bytes) : hasRoomFor(bytes)) && outgoing.offerInOrder(message.get());
    if (isTaken) {
      holdsOut |= isLarge;
      sendQueued();
    }
    return isTaken;
  }

  /** The callback follows each write that leaves nothing in the queue. */
  void onDrained(Runnable callback) {
    drained = callback;
  }

  void sendQueued() {
    if (!leaving) {
      leaving = true;
      turn.atEnd(this::write);
    }
  }

  /** Until the other end is known to be a peer, it gets no memory for messages of several frames. */
  void takeLargeMessages() {
    takesLarge = true;
  }

  /** The address of the other end, without the port. */
  String host() {
    return socket.remoteAddress() == null ? "an unknown address" : socket.remoteAddress().host();
  }

  void onClose(Runnable callback) {
    closed = callback;
  }

  private void onClosed() {
    ended = true;
    largeOut.close();
    unfinished.close();
    closed.run();
  }

  /**
   * A large message needs room in the memory for all peers, and so does a backlog of small ones. Without room it is
   * refused at once. A backlog takes no more than it leaves free, so that slow peers leave room for the others. Large
   * messages are no part of the backlog, because small ones pass them.
   */
  private boolean hasRoomFor(int bytes) {
    if (bytes <= chunkBytes) {
      long backlog = outgoing.waitingBytes() - outgoing.largeBytes() + bytes;
      if (backlog <= UNCOUNTED_BYTES) {
        return true;
      }
      if (backlog > toPeers.limitBytes() - toPeers.heldBytes()) {
        return false;
      }
    }
    boolean room = largeOut.raiseNow(outgoing.waitingBytes() + bytes);
    holdsOut |= room;
    return room;
  }

  /**
   * Reserves the room for a large request, which the caller must send at once. The requests of a connection take no
   * more than they leave free. Its first one may exceed the limit, on one connection at a time. So a peer that reads
   * nothing does not hold up the requests to the others.
   */
  boolean reserve(int requestBytes) {
    long bytes = outgoing.waitingBytes() + requestBytes;
    boolean isFirst = outgoing.largeBytes() == 0;
    boolean leavesRoom = bytes <= toPeers.limitBytes() - toPeers.heldBytes() - requestBytes;
    return !ended && outgoing.hasRoomFor(requestBytes) && (isFirst || leavesRoom) && largeOut.raiseNow(bytes, isFirst);
  }

  void close() {
    socket.close();
  }

  /** From any thread. */
  boolean isOpen() { return !ended; }

  long waitingBytes() {
    return outgoing.waitingBytes();
  }

  /** Whether the connection holds memory for large messages, and has sent and received nothing since the last call. */
  boolean isStuck() {
    boolean stuck = !moved && (holdsIn || holdsOut);
    moved = false;
    return stuck;
  }

  private void write() {
    leaving = false;
    if (closesIfCut()) {
      return;
    }
    while (!outgoing.isEmpty() && !socket.writeQueueFull()) {
      moved = true;
      outgoing.next(this::write);
    }
    if (holdsOut && !ended) {
      largeOut.become(outgoing.waitingBytes());
      holdsOut = outgoing.waitingBytes() > 0;
    }
    if (outgoing.isEmpty() && !ended) {
      drained.run();
    }
  }

  private void write(byte[] bytes, int length) {
    SocketWrites.write(socket, bytes, 0, length).onComplete(done -> {
      if (done.failed()) {
        // The peer would take the next frame for the rest of the missing one. A close by Vert.x could still send it.
        ((NetSocketInternal) socket).channelHandlerContext().close();
      }
    });
  }

  private boolean closesIfCut() {
    boolean isCut = cable.isPulled();
    if (isCut) {
      isRefused = true;
      socket.close();
    }
    return isCut;
  }

  private void holdUnfinished() {
    long bytes = incoming.unfinishedBytes();
    if (ended || bytes == 0 && !holdsIn) {
      return;
    }
    if (bytes < unfinished.held()) {
      unfinished.become(bytes);
    } else if (!unfinished.raise(bytes, true)) {
      socket.pause();
    }
    holdsIn = bytes > 0;
  }

  private void onData(Buffer data) {
    moved = true;
    if (isRefused || closesIfCut()) {
      return;
    }
    try {
      for (var message : incoming.feed(data.getBytes())) {
        onMessage.accept(message);
      }
      if (!takesLarge && incoming.unfinishedBytes() > 0) {
        throw new MalformedException("a large message before the hello");
      }
      holdUnfinished();
    } catch (MalformedException garbage) {
      isRefused = true;
      RefusalLog.of(vertx, FrameSocket.class)
          .warn("closing the connection with " + host() + ": " + garbage.getMessage());
      write();
      socket.close();
    }
  }
}
