package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.request.Identity;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.resp.ProtocolException;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespDecoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.client.memory.Backlog;
import dev.torc.verticles.client.memory.InputHold;
import dev.torc.verticles.client.memory.Quotas;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.reply.LocalEnd;
import dev.torc.verticles.client.socket.ClientSocket;
import dev.torc.verticles.client.socket.ReplyOutlet;
import dev.torc.verticles.loop.SocketBytes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.net.NetSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's socket: bytes to commands, replies to bytes, in order. {@link ClientInput} decides when it is read.
 *
 * <p>
 * A client may stop reading altogether. Its connection is closed at {@code client.output-limit}, or when the client
 * neither reads nor sends for {@code client.unread-timeout}. If another client waits for the memory, half of
 * {@code request.timeout} is enough. A read that still finds no room is answered {@code -BUSY}.
 */
public final class ClientConnection implements Caller {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long UNKNOWN_BYTES = 64 << 10;

  private final NetSocket socket;
  private final ClientSocket client;
  private final ClientLoop loop;
  private final ClientSession session;
  private final Backlog backlog = new Backlog();
  private final RespDecoder decoder;
  private final ReplyPipeline pipeline;
  private final GracefulClose closing;
  private final ClientOutput output;
  private final ReplyOutlet outlet;
  private final InputHold input;
  private final ReplyHold replies;
  private final Quotas quotas;
  private final ClientTimeouts timeouts;
  private final Reservation watched;
  private final Listener listener;
  private final Tracker tracker;
  private final CommandDispatch commands;
  private final ClientMessages messages;
  private final ClientInput reader;
  /** The lines of ordered commands that wait for the client to read, or for the end of a pause. */
  private final SequencedSet<Action> afterOutput = new LinkedHashSet<>(0);
  private final boolean isSentinel;
  private boolean flushing;

  /** Whether the end of the input waits behind commands for which there is no room yet. */
  private boolean isEndUnread;
  private boolean closed;

  ClientConnection(NetSocket socket, ClientLoop loop, boolean isSentinel) {
    this.isSentinel = isSentinel;
    this.socket = socket;
    this.client = new ClientSocket(socket, loop.clients().gate());
    this.loop = loop;
    this.closing = new GracefulClose(client, loop, this::onHalfClosed);
    this.watched = Reservation.forWatches(loop.memory());
    this.session = new ClientSession(loop.clients().nextId(), ClientSession.text(socket.remoteAddress()),
        ClientSession.text(socket.localAddress()), Identity.first(loop.users()), watched,
        SystemClock.steadyWallMillis());
    this.decoder = new RespDecoder(loop.respLimits());
    this.decoder.authenticated(session.identity().isKnown());
    this.pipeline = new ReplyPipeline(loop.limits().maxPipelined());
    this.quotas = new Quotas(loop.clients().quotas(), loop.limits().inputLimitBytes());
    this.listener = new Listener(
        isSentinel ? loop.clients().sentinelChannels(socket.isSsl()) : loop.clients().channels(), this,
        Reservation.forChannels(loop.memory()));
    this.tracker = new Tracker(this, loop.clients().trackers(), pipeline);
    this.outlet = new ReplyOutlet(socket, client, this::onSent);
    this.timeouts = new ClientTimeouts(loop.limits(), session, outlet);
    var memory = loop.memory();
    this.input = new InputHold(memory, () -> loop.run(reader()::onInputGranted),
        () -> loop.run(reader()::onAheadGranted));
    this.replies = new ReplyHold(memory.replies().share(() -> loop.run(reader()::onReplyGranted)), memory.sizes(),
        SystemClock::nanos);
    this.output = new ClientOutput(pipeline, outlet, listener, tracker, replies, loop.meters().traffic());
    this.messages = new ClientMessages(this, listener, pipeline, output);
    this.commands = new CommandDispatch(this, pipeline, input, replies, listener);
    this.reader = new ClientInput(this, socket, client, backlog, decoder, commands, input, replies, output, outlet,
        timeouts, closing);
    SocketBytes.read(socket, this::onData);
    socket.closeHandler(nothing -> onClosed());
    client.onRetire(this::retire);
    socket.exceptionHandler(broken -> LOG.debug("client {}: {}", session.address, broken.toString()));
  }

  public ClientSession session() {
    return session;
  }

  public Tracker tracker() {
    return tracker;
  }

  public ClientMessages messages() {
    return messages;
  }

  /** The client has logged in. */
  public void login(User user) {
    identify(Identity.of(user));
  }

  /** The client is again as at its beginning. */
  public void logout() {
    identify(Identity.first(loop.users()));
  }

  private void identify(Identity identity) {
    session.unknownSinceMillis = session.identity().isKnown() ? loop.nowMillis() : session.unknownSinceMillis;
    session.terms = session.terms.withIdentity(identity);
    decoder.authenticated(identity.isKnown());
    loop.clients().onIdentity(this);
  }

  void onUsers(UserTable users) {
    session.identity().in(users).filter(identity -> listener.isAllowed(identity.user()))
        .ifPresentOrElse(this::identify, () -> {
          LOG.info("closing {}: the user {} is deleted or off, or may no longer listen to its channels",
              session.address, session.identity().user().name());
          end();
          unblock();
        });
    commands.endDeniedWait();
  }

  /** Whether the port of the client looks like a Redis server without a cluster. */
  public boolean isStandalone() {
    return loop.limits().isStandalone() && session.scope() == KeyspaceScope.CLUSTER;
  }

  public boolean isSentinel() { return isSentinel; }

  /** With RESP2, a client that listens cannot tell other replies from messages. */
  public boolean mayOnlyListen() {
    return session.version() == RespVersion.RESP2 && listener.isActive();
  }

  private ClientInput reader() {
    return reader;
  }

  ClientLoop loop() {
    return loop;
  }

  /** The confirmed time of day. */
  public long wallMillis() {
    return loop.turn().wallMillis();
  }

  public LocalEnd localEnd() {
    return new LocalEnd(socket.localAddress().hostAddress(), socket.isSsl());
  }

  public String line() {
    return session.line(tracker, messages.isMonitor(), loop.clients().blocked().ask(all -> all.isWaiting(session.id)),
        decoder.bufferedBytes(),
        outlet.unsentBytes(),
        SystemClock.steadyWallMillis());
  }

  /** From any thread. */
  public void kill() {
    loop.run(this::drop);
  }

  /** Answers the commands that have begun, and closes. From any thread. */
  public void dismiss() {
    loop.run(this::retire);
  }

  /** Closes it if it has been stalled for so long. From any thread. */
  void closeIfStalled(long millis) {
    loop.run(() -> {
      if (!closed && stalledMillis() >= millis) {
        LOG.info("closing {}: it neither reads nor sends, and others wait for the memory that it holds",
            session.address);
        drop();
      }
    });
  }

  /** Whether the connection is closed, or closes as soon as everything is answered. */
  public boolean isClosing() {
    return closed || closing.isBegun();
  }

  boolean isRetired() { return closing.isRetired(); }

  /** Whether the client has disconnected, or the connection closes as soon as everything is answered. */
  public boolean isLeaving() {
    return closing.isBegun() || hasHungUp();
  }

  @Override
  public boolean isClusterClient() { return session.scope == KeyspaceScope.NODE; }

  @Override
  public boolean mayWait() {
    return loop.clients().find(session.id).isPresent() && !isLeaving();
  }

  @Override
  public boolean mayHaveLeft() {
    return loop.pauses().isWaking(SystemClock.nanos());
  }

  @Override
  public boolean isHeld() { return !closed && loop.pauses().holdsCommands(SystemClock.nanos()); }

  @Override
  public void onBlocked() {
    commands.onBlocked();
    tracker.onBlocked();
  }

  @Override
  public boolean isClosed() { return closed; }

  @Override
  public boolean isAbandoned() { return commands.isAbandoned(); }

  @Override
  public boolean isOutputFull() { return !closed && !outlet.isFree(); }

  @Override
  public void afterOutput(Action task) {
    afterOutput.add(task);
  }

  private void onOutput() {
    for (int left = afterOutput.size(); left > 0 && !afterOutput.isEmpty() && !isOutputFull(); left--) {
      afterOutput.removeFirst().run();
    }
  }

  /** Whether the client has closed its side of the connection. */
  boolean hasHungUp() {
    return backlog.hasEnded() || isEndUnread;
  }

  /** Reads no more, and closes when everything is answered. */
  public void end() {
    closing.beginInOrder(backlog.hasEnded());
    flushLater();
  }

  /** The node runs none of the next commands, so the client may repeat them at another node. */
  private void retire() {
    closing.onRetire();
    unblock();
    reader.pauseOrResume();
    flushLater();
  }

  void onTick(long nowMillis) {
    if (!closed && !session.terms.writes().weak().isEmpty()) {
      session.terms.writes().weak().expire(loop.oldestRequestHlc());
      countWrites();
    }
    checkHangUp();
    boolean isIdle = !commands.isHeld() && !listener.isActive() && !messages.isMonitor() && pipeline.isEmpty();
    if (timeouts.hasExpired(nowMillis, isIdle, reader.isPaused(), listener.isActive() ? output.unsentBytes() : -1)) {
      drop();
    } else {
      reader.onTick();
    }
  }

  /** From any thread. */
  long stalledMillis() {
    return timeouts.stalledMillis(reader.isPaused());
  }

  /** The memory for replies that this connection holds. From any thread. */
  long replyBytes() {
    return replies.sharedBytes();
  }

  /** The memory for commands that this connection holds. From any thread. */
  long commandBytes() {
    return input.sharedBytes();
  }

  private void onData(byte[] data) {
    loop.meters().traffic().onRead(data.length);
    if (closing.isBegun()) {
      closing.onData(data.length);
      return;
    }
    session.lastActiveMillis = loop.nowMillis();
    long receivedNanos = SystemClock.nanos();
    timeouts.onReceived(receivedNanos);
    if (loop.pauses().isWakingMaster(receivedNanos) && !isClusterClient()) {
      abort();
      return;
    }
    backlog.add(data);
    reader.readCommands();
    checkHangUp();
  }

  private void checkHangUp() {
    isEndUnread |= reader.isPaused() && commands.isWaiting() && client.hasInputEnded();
    if (hasHungUp()) {
      unblock();
      commands.onHungUp();
    }
  }

  /** A connection from the time of a pause may be accepted long after it, behind many others. */
  void onAccepted() {
    if (client.hasInputEnded() && loop.pauses().hasHeldSince(SystemClock.nanos() - client.silentNanos())) {
      onAwake();
    }
  }

  /** The node has been paused, and has read what its clients sent meanwhile. */
  void onAwake() {
    isEndUnread |= client.hasInputEnded();
    commands.onAwake();
    readOn();
    flushLater();
  }

  /** A client that has not logged in gets little memory. */
  long outputLimitBytes() {
    return session.identity().isKnown() ? loop.limits().outputLimitBytes() : UNKNOWN_BYTES;
  }

  long outputPauseBytes() {
    return session.identity().isKnown() ? loop.limits().outputPauseBytes() : UNKNOWN_BYTES / 4;
  }

  /** Whether the replies that wait for the client, or for an earlier reply, reach {@code client.output-pause}. */
  boolean hasBacklog() {
    return !closed && output.unsentBytes() >= outputPauseBytes();
  }

  void countWrites() {
    if (!closed) {
      quotas.fit(session.terms.writes());
    }
  }

  void countMemory() {
    if (closed) {
      return;
    }
    countWrites();
    boolean isStranger = !session.identity().isKnown();
    if (!quotas.fitsStranger(isStranger ? decoder.bufferedBytes() + backlog.bytes() + output.unsentBytes() : 0)) {
      LOG.info("closing {}: clients that have not logged in hold too much memory", session.address);
      drop();
    } else if (!quotas.fitsInput(decoder.bufferedBytes(), backlog.bytes())) {
      LOG.warn("closing {}: incomplete commands of all clients take more than client.input-limit", session.address);
      drop();
    }
  }

  /** The reason for which the next command had to wait may have ended. */
  void readOn() {
    if (!closed) {
      reader.readCommands();
    }
  }

  void watchWait() {
    reader.watchWait();
  }

  /** What the user of the client lacks for a command; empty if it may run it. It is noted for ACL LOG. */
  public Optional<Denial> denial(CommandSpec spec, List<Bytes> words, AclLog.Moment moment) {
    return denial(session.identity(), spec, words, moment);
  }

  /** The same for the user that a command had at its place in the pipeline. */
  public Optional<Denial> denial(Identity identity, CommandSpec spec, List<Bytes> words, AclLog.Moment moment) {
    var user = identity.user();
    var denial = identity.isUnrestricted() ? Optional.<Denial>empty() : user.denial(spec, words);
    denial
        .ifPresent(it -> log(AclLog.Reason.valueOf(it.subject().name()), moment, it.object(spec, words), user.name()));
    return denial;
  }

  /** For ACL LOG. */
  public void log(AclLog.Reason reason, AclLog.Moment moment, Bytes object, Bytes user) {
    loop.clients().denials().add(reason, moment, object, user, line(), SystemClock.steadyWallMillis());
  }

  /** From any thread. */
  void onUnpaused() {
    loop.run(this::onPauseEnd);
  }

  void onPauseEnd() {
    checkHangUp();
    if (!isClosing() && commands.onPauseEnd()) {
      reader.readCommands();
    }
  }

  /** A command has given its memory back. The next one may need less than it waits for. */
  void onReleased() {
    if (!closed && input.waits()) {
      input.onPartial(decoder);
    }
  }

  /** An exception outside of any command. The order of the replies may be broken. */
  void onFault(Throwable fault) {
    LOG.error("closing {}: fault of the node", session.address, fault);
    abort();
  }

  void onGarbage(ProtocolException garbage) {
    closing.begin(true);
    if (garbage.silent()) {
      client.close();
      return;
    }
    reply(pipeline.open(session.version()), RespValue.error(garbage.errorText()), false, Long.MAX_VALUE);
  }

  /**
   * Returns what the client gets: the reply, or an error if there is no room for the reply to a read.
   *
   * @param onlyReads whether the command has changed nothing
   * @param reservedBytes what the command has reserved for its reply
   */
  RespValue reply(long ticket, RespValue reply, boolean onlyReads, long reservedBytes) {
    if (closed) {
      return reply;
    }
    session.lastActiveMillis = loop.nowMillis();
    var refusal = output.add(ticket, reply, onlyReads, reservedBytes, outputLimitBytes());
    if (refusal == OutcomeReplies.NO_ROOM) {
      loop.clients().reclaim(ClientConnection::replyBytes, loop.limits().replyLimitBytes());
    }
    if (refusal == null || onlyReads) {
      checkUnread();
      return refusal == null ? reply : refusal;
    }
    LOG.warn("closing {}: unread replies of all clients are far over client.reply-limit", session.address);
    abort();
    return reply;
  }

  private void abort() {
    closing.begin(false);
    client.reset();
  }

  /** The client has asked for no reply. */
  void skip(long ticket) {
    if (!closed) {
      pipeline.skip(ticket);
      flushLater();
    }
  }

  /** The lines of a cluster client run at the same time, so their replies get more room. */
  private long unreadLimitBytes() {
    return outputLimitBytes()
        + (isClusterClient() && session.identity().isKnown() ? loop.limits().replyLimitBytes() : 0);
  }

  /** A request also has up to a megabyte of other replies. The last place is for those of reads. */
  @Override
  public int maxLargeReplies() {
    return Math.clamp(unreadLimitBytes() / (loop.limits().maxBulkBytes() + (1L << 20)) - 1, 1, Integer.MAX_VALUE);
  }

  void checkUnread() {
    if (output.unsentBytes() > unreadLimitBytes()) {
      LOG.warn("closing {}: more than {} bytes of replies wait to be read (client.output-limit)", session.address,
          unreadLimitBytes());
      drop();
    } else {
      flushLater();
    }
  }

  void flushLater() {
    if (!flushing) {
      flushing = true;
      loop.turn().atEnd(this::flush);
    }
  }

  private void flush() {
    flushing = false;
    if (!write()) {
      return;
    }
    countMemory();
    onOutput();
    if (closing.isBegun() && pipeline.isEmpty() && outlet.isFree()) {
      closing.onAnswered(outlet.unsentBytes() == 0);
    } else if (reader.mayResume()) {
      reader.readCommands();
    }
  }

  /** False if the connection has ended. */
  boolean write() {
    if (closed) {
      return false;
    }
    try {
      output.flush(loop.buffer());
      return true;
    } catch (RuntimeException | StackOverflowError fault) {
      onFault(fault);
      return false;
    }
  }

  private void onSent() {
    boolean waited = reader.isPaused() || closing.isBegun() || !outlet.isFree() || !pipeline.isEmpty()
        || replies.holds() || listener.bytes() + listener.sendingBytes() > 0;
    if (waited && !closed) {
      flushLater();
    }
  }

  /** Closes it at once, without the replies that the client has not read. */
  void drop() {
    if (outlet.unsentBytes() > 0) {
      client.reset();
    } else {
      client.close();
    }
  }

  /** The client may have missed a message, so it gets no later one. */
  void dropListener() {
    endPushes();
    drop();
  }

  /** No further reply is sent. */
  void reset() {
    client.reset();
  }

  /** The client waits for no element any more. An element that it got now would be lost. */
  private void unblock() {
    loop.clients().blocked().change(all -> all.end(session.id, Optional.empty()));
  }

  private void onHalfClosed() {
    loop.clients().remove(this);
    endPushes();
  }

  private void endPushes() {
    listener.close();
    tracker.end();
    messages.monitor(false);
  }

  private void onClosed() {
    closed = true;
    unblock();
    endPushes();
    commands.onClosed();
    watched.close();
    closing.begin(false);
    backlog.clear();
    input.close();
    replies.close();
    quotas.close();
    loop.onClosed(this);
    onOutput();
  }
}
