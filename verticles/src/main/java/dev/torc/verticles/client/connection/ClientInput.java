package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.protocol.resp.ProtocolException;
import dev.torc.protocol.resp.RespDecoder;
import dev.torc.verticles.client.memory.Backlog;
import dev.torc.verticles.client.memory.InputHold;
import dev.torc.verticles.client.socket.ClientSocket;
import dev.torc.verticles.client.socket.ReplyOutlet;
import io.vertx.core.net.NetSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flow control of one connection: when its next command runs, and when its socket is paused.
 *
 * <p>
 * The rule for memory: a command runs only while few others are in progress and few replies wait. Until then the socket
 * is paused, so that a client that reads slowly also sends slowly.
 *
 * <p>
 * But a client may send a long pipeline before it reads, and both sides would wait for each other. So after half a
 * second the next commands are taken in without being run. Together with the unread replies they may take up to
 * {@code client.output-limit}.
 */
final class ClientInput {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long PAUSE_MILLIS = 500;

  private final ClientLoop loop;
  private final ClientConnection connection;
  private final NetSocket socket;
  private final ClientSocket client;
  private final Backlog backlog;
  private final RespDecoder decoder;
  private final CommandDispatch commands;
  private final InputHold input;
  private final ReplyHold replies;
  private final ClientOutput output;
  private final ReplyOutlet outlet;
  private final ClientTimeouts timeouts;
  private final GracefulClose closing;
  private boolean paused;
  /** Whether commands are taken in without being run. */
  private boolean readsAhead;
  private boolean givesWay;
  private boolean waitIsWatched;

  ClientInput(ClientConnection connection, NetSocket socket, ClientSocket client, Backlog backlog, RespDecoder decoder,
      CommandDispatch commands, InputHold input, ReplyHold replies, ClientOutput output, ReplyOutlet outlet,
      ClientTimeouts timeouts, GracefulClose closing) {
    this.loop = connection.loop();
    this.connection = connection;
    this.socket = socket;
    this.client = client;
    this.backlog = backlog;
    this.decoder = decoder;
    this.commands = commands;
    this.input = input;
    this.replies = replies;
    this.output = output;
    this.outlet = outlet;
    this.timeouts = timeouts;
    this.closing = closing;
  }

  boolean isPaused() { return paused; }

  boolean mayResume() {
    return (paused || readsAhead) && mayRun();
  }

  void onTick() {
    if (paused && connection.session().identity().isKnown() && timeouts.silentMillis() > PAUSE_MILLIS
        && (outlet.unsentBytes() > 0 || !commands.awaitsAdmission())) {
      readAhead();
    }
  }

  void readCommands() {
    if (givesWay) {
      return;
    }
    try {
      boolean fed = false;
      long startNanos = loop.meters().start();
      while (!closing.isBegun() && mayRun()) {
        var words = commands.hasDeferred() ? commands.takeDeferred() : decoder.next();
        if (words != null) {
          timeouts.onDecoded(false);
          commands.onCommand(words, startNanos);
        } else if (fed && backlog.bytes() > 0) {
          giveWay();
          break;
        } else if (backlog.feed(decoder)) {
          fed = true;
        } else {
          onAllRead();
          break;
        }
      }
    } catch (ProtocolException garbage) {
      connection.onGarbage(garbage);
    } catch (RuntimeException fault) {
      connection.onFault(fault);
    }
    input.onAhead(backlog.bytes());
    readsAhead = (readsAhead || commands.isWaiting()) && !isAheadFull() && hasRoomAhead();
    pauseOrResume();
    watchWait();
    connection.countMemory();
  }

  /** Other connections of the event loop come before the next chunk of a long backlog. */
  private void giveWay() {
    givesWay = true;
    loop.run(() -> {
      givesWay = false;
      connection.readOn();
    });
  }

  private void onAllRead() {
    readsAhead = false;
    if (backlog.isAtEnd()) {
      connection.end();
      return;
    }
    timeouts.onDecoded(decoder.bufferedBytes() > 0);
    input.onPartial(decoder);
  }

  private boolean mayRun() {
    return commands.mayTakeNext() && !input.waits() && !replies.waits()
        && output.memoryBytes() + replies.expectedBytes() < pauseBytes();
  }

  private long pauseBytes() {
    return replies.isOverLimit() ? 1 : connection.outputPauseBytes();
  }

  void pauseOrResume() {
    boolean pause = (!mayRun() || backlog.bytes() > 0) && !readsAhead && !closing.isBegun();
    if (pause && !paused) {
      socket.pause();
    } else if (!pause && paused) {
      timeouts.onResumed(loop.nowMillis());
      socket.resume();
    }
    paused = pause;
  }

  private void readAhead() {
    if (!isAheadFull()) {
      readsAhead = !input.waits() && hasRoomAhead();
      pauseOrResume();
    } else if (outlet.stalledMillis() > PAUSE_MILLIS) {
      LOG.warn(
          "closing {}: it reads nothing, and its unread replies and next commands have {} bytes (client.output-limit)",
          connection.session().address, connection.outputLimitBytes());
      connection.drop();
    }
  }

  private boolean hasRoomAhead() {
    return commands.isWaiting() || backlog.bytes() == 0
        ? input.mayReadBehindWait(backlog.bytes())
        : input.mayReadAhead(backlog.bytes());
  }

  void onAheadGranted() {
    if (connection.isClosed()) {
      return;
    }
    input.onAheadGranted();
    if (paused) {
      readAhead();
    } else {
      input.onAhead(backlog.bytes());
    }
  }

  private boolean isAheadFull() { return output.unsentBytes() + backlog.bytes() >= connection.outputLimitBytes(); }

  void onInputGranted() {
    input.onGranted();
    connection.readOn();
  }

  void onReplyGranted() {
    if (!connection.isClosed()) {
      replies.startWaiting();
      readCommands();
    }
  }

  /** A large command or reply waits for memory that other clients hold. */
  void watchWait() {
    if (!waitIsWatched && (replies.waits() || input.waits())) {
      waitIsWatched = true;
      loop.later(Math.max(1, loop.clients().requestMillis() / 8), this::onWait);
    }
  }

  private void onWait() {
    waitIsWatched = false;
    if (connection.isClosed()) {
      return;
    }
    if (input.waits()) {
      loop.clients().reclaim(ClientConnection::commandBytes, input.wantedBytes());
    }
    if (replies.waits() && outlet.unsentBytes() == 0 && client.isBackedUp()) {
      replies.letOthersPass();
    } else if (replies.waits() && outlet.unsentBytes() == 0) {
      onReplyGranted();
      loop.clients().reclaim(ClientConnection::replyBytes, replies.wantedBytes());
      replies.refuseAfter(loop.clients().requestMillis() * 3 / 4);
    }
    watchWait();
  }
}
