package dev.torc.verticles.peer;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.link.SendWindow;
import dev.torc.cluster.network.wire.LinkSignal;
import dev.torc.cluster.network.wire.bytes.FrameAssembler;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.gossip.Cable;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.SocketBytes;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.security.RefusalLog;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A connection between two nodes, in either direction. The messages of one turn of the loop are sent together. After
 * the hellos it answers pings, and sends large messages within a {@link SendWindow}.
 */
final class FrameSocket {
  private static final int FRAME_ROOM = 64;
  /** Small messages that may wait without counting in the memory for all peers. */
  private static final int UNCOUNTED_BYTES = 1 << 20;
  /** The other end gets a sign of life before it would ask for one. */
  private static final long ALIVE_EVERY_MICROS = 1_000 * LinkWatch.PROBE_AFTER_MILLIS / 2;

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
  private final SendWindow window = new SendWindow();
  private Runnable closed = () -> {};
  private Runnable drained = () -> {};
  private volatile boolean ended;
  private boolean holdsOut;
  private boolean holdsIn;
  private boolean leaving;
  private boolean moved;
  private boolean isRefused;
  private boolean isPaused;
  /** False before the hellos. */
  private boolean isPeer;
  /** Null at the end that has accepted the connection. */
  private LinkWatch watch;
  private long sentMicros;
  private long heardMicros;
  private long tickMicros;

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
    this.unfinished = memory.fromPeers().share(() -> context.runOnContext(nothing -> resume()));
    this.chunkBytes = settings.chunkBytes();
    socket.closeHandler(nothing -> onClosed());
    this.outgoing = new FrameQueue(settings.chunkBytes(), settings.queueLimitBytes(), settings.frameLimitBytes());
    this.incoming = new FrameAssembler(settings.chunkBytes() + FRAME_ROOM, settings.frameLimitBytes());
    socket.setWriteQueueMaxSize(4 * settings.chunkBytes());
    SocketBytes.read(socket, this::onData);
    socket.drainHandler(nothing -> write());
    socket.exceptionHandler(broken -> RefusalLog.of(vertx, PeerTls.class).onFailure(host(), broken));
  }

  boolean send(byte[] message) {
    return send(new ByteWriter(message));
  }

  /** False if too many bytes are already waiting. */
  boolean send(ByteWriter message) {
    return onOffered(!ended && hasRoomFor(message.size()) && outgoing.offer(message));
  }

  /** The same for background work. Small messages pass it, unless it is shorter than any chunk. */
  boolean sendBehind(ByteWriter message) {
    return message.size() <= SendWindow.MIN_CHUNK_BYTES
        ? send(message)
        : onOffered(!ended && holdOut(message.size()) && outgoing.offerAsLarge(message));
  }

  private boolean onOffered(boolean isTaken) {
    if (isTaken) {
      sendQueued();
    }
    return isTaken;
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

  private void sendQueued() {
    if (!leaving) {
      leaving = true;
      turn.atEnd(this::write);
    }
  }

  /** The other end is a peer. Until then it gets no memory for messages of several frames, and no signals. */
  void onAccepted() {
    isPeer = true;
    tickMicros = micros();
    heardMicros = tickMicros;
  }

  /** The same at the end that has connected. */
  void onConnected(LinkWatch ofLink) {
    onAccepted();
    watch = ofLink;
  }

  /** Called at each tick after the hellos. Returns whether the {@link LinkWatch} finds the connection dead. */
  boolean onTick(long nowMicros, Moment now) {
    if (isPaused || nowMicros - tickMicros > 1_000 * PeerEstimates.PAUSED_MILLIS) {
      heardMicros = nowMicros;
    }
    tickMicros = nowMicros;
    if (isPaused) {
      showLife(nowMicros);
      if (watch != null) {
        watch.onUnread(nowMicros);
      }
    }
    var action = watch == null ? LinkWatch.Action.NONE : watch.onTick(nowMicros, now);
    if (action == LinkWatch.Action.PING) {
      ping(0);
      sendQueued();
    }
    return action == LinkWatch.Action.CLOSE;
  }

  boolean isSilent() { return watch != null && watch.isSilent(); }

  /** For how long this node has read no byte, at the last tick. */
  long quietMicros() {
    return tickMicros - heardMicros;
  }

  static long micros() {
    return SystemClock.nanos() / 1_000;
  }

  /** The address of the other end, without the port. */
  String host() {
    return socket.remoteAddress() == null ? "an unknown address" : socket.remoteAddress().host();
  }

  void onClose(Runnable callback) {
    closed = callback;
  }

  private void onClosed() {
    if (ended) {
      return;
    }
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
    return holdOut(bytes);
  }

  private boolean holdOut(int bytes) {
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

  /** Ends the connection at once. {@link #close} first waits for the last write, which a dead one never completes. */
  void abort() {
    isRefused = true;
    closeChannel();
    onClosed();
  }

  private void closeChannel() {
    ((NetSocketInternal) socket).channelHandlerContext().close();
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
    while (!ended && !socket.writeQueueFull() && cutChunks()) {
      moved = true;
      sentMicros = micros();
      outgoing.flush(this::write);
    }
    if (holdsOut && !ended) {
      largeOut.become(outgoing.waitingBytes());
      holdsOut = outgoing.waitingBytes() > 0;
    }
    if (outgoing.isEmpty() && !ended) {
      drained.run();
    }
  }

  /**
   * Returns whether bytes are ready to leave. A paused connection reads no pongs, so it has no window. Otherwise two
   * nodes could wait for each other's memory.
   */
  private boolean cutChunks() {
    boolean hasWindow = !isPaused && isPeer;
    int length;
    do {
      length = outgoing.largeBytes() == 0
          ? 0
          : outgoing.cut(hasWindow ? window.nextChunkBytes(chunkBytes) : chunkBytes);
      if (length > 0 && hasWindow) {
        ping(length);
      }
    } while (length > 0 && outgoing.readyBytes() < chunkBytes);
    return outgoing.readyBytes() > 0;
  }

  private void ping(int afterChunkBytes) {
    if (outgoing.offerSignal(LinkSignal.PING.encode())) {
      window.onPing(afterChunkBytes, micros());
    }
  }

  private void showLife(long nowMicros) {
    if (isPeer && nowMicros - sentMicros >= ALIVE_EVERY_MICROS && outgoing.readyBytes() == 0) {
      onOffered(outgoing.offerSignal(LinkSignal.ALIVE.encode()));
    }
  }

  private void onSignal(LinkSignal signal) {
    switch (signal) {
      case PING -> {
        if (!onOffered(outgoing.offerSignal(LinkSignal.PONG.encode()))) {
          throw new MalformedException("it sends pings, and reads no answers");
        }
      }
      case PONG -> {
        if (!window.expectsPong()) {
          throw new MalformedException("an answer to no ping");
        } else if (window.onPong(micros())) {
          sendQueued();
        } else {
          watch.onPong(micros());
        }
      }
      case ALIVE -> {
        // Its bytes have counted.
      }
    }
  }

  private void write(byte[] bytes, int length) {
    SocketBytes.write(socket, bytes, 0, length, (nothing, failure) -> {
      if (failure != null) {
        // The peer would take the next frame for the rest of the missing one. A close by Vert.x could still send it.
        closeChannel();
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
      isPaused = true;
      socket.pause();
      sendQueued();
    }
    holdsIn = bytes > 0;
  }

  private void resume() {
    isPaused = false;
    socket.resume();
  }

  private void onData(byte[] data) {
    moved = true;
    if (isRefused || closesIfCut()) {
      return;
    }
    heardMicros = micros();
    if (watch != null) {
      watch.onBytes(heardMicros);
    }
    try {
      for (var message : incoming.feed(data)) {
        var signal = isPeer ? LinkSignal.in(message) : Optional.<LinkSignal>empty();
        if (signal.isPresent()) {
          onSignal(signal.get());
        } else {
          onMessage.accept(message);
        }
      }
      if (watch != null) {
        watch.onReceiving(incoming.unfinishedBytes());
      }
      if (incoming.isWithinFrame()) {
        showLife(heardMicros);
      }
      if (!isPeer && incoming.unfinishedBytes() > 0) {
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
