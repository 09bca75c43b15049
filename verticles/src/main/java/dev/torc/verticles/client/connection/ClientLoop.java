package dev.torc.verticles.client.connection;

import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.path.order.Admission;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespLimits;
import dev.torc.verticles.client.memory.SharedMessage;
import dev.torc.verticles.client.meter.CommandMeters;
import dev.torc.verticles.client.meter.HotKeys;
import dev.torc.verticles.config.ClientSettings;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.loop.LoopBacklog;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.security.OwnMachine;
import dev.torc.verticles.security.RefusalLog;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The clients of one event loop, and what their connections share. */
public final class ClientLoop {
  /** What a waiting message takes for each of its listeners. */
  private static final long LISTENER_BYTES = 40;

  /** A connection that is not answered by then is closed. */
  private static final Duration LONGEST_END = Duration.ofSeconds(10);

  private final List<ClientDoor> doors;
  private final String host;
  private final List<NetServer> servers = new ArrayList<>();
  private final Context context;
  private final Queue<Runnable> deliveries = new LinkedBlockingQueue<>();
  private final LoopBacklog undelivered;
  private final ClientSettings limits;
  private final long maxTimeoutMillis;
  private final RespLimits respLimits;
  private final ClientRegistry clients;
  private final CommandParser parser;
  private final CommandHandler handler;
  private final CommandMeters meters;
  private final Admission admission;
  private final LoopTurn turn;
  private final NodeMemory memory;
  private final Set<ClientConnection> connections = new LinkedHashSet<>();
  private long nowMillis = SystemClock.steadyWallMillis();
  private final LoopPauses pauses = new LoopPauses(this);
  private UserTable users;
  private boolean hasProtected;
  private BooleanSupplier cutOff = () -> false;
  private BooleanSupplier named = () -> false;
  private BooleanSupplier peers = () -> false;
  /** Encodes the replies of one connection after the other. So an idle connection holds no buffer. */
  private final RespBuffer buffer = RespBuffer.inPieces();
  private final SplittableRandom random = new SplittableRandom();
  /** How many keys are passed over before the next sample. */
  private int untilSample;

  /** To be called on the event loop. */
  public ClientLoop(Vertx vertx, NodeConfig config, ClientRegistry clients, UserTable users, CommandHandler handler,
      CommandMeters meters, Admission admission, LoopTurn turn, NodeMemory memory) {
    this.users = users;
    this.context = vertx.getOrCreateContext();
    this.limits = config.client();
    this.maxTimeoutMillis = config.request().maxTimeoutMillis();
    this.doors = ClientDoor.of(config);
    this.host = config.bind();
    this.respLimits = new RespLimits(limits.maxBulkBytes(), limits.maxMultibulk(), limits.maxInlineBytes());
    this.clients = clients;
    this.parser = new CommandParser(limits.maxKeyBytes());
    this.handler = handler;
    this.meters = meters;
    this.admission = admission;
    this.turn = turn;
    this.memory = memory;
    this.undelivered = new LoopBacklog(2 * memory.commands().limitBytes());
  }

  /**
   * @param isCutOff whether this loop is cut off from its peers
   * @param isNamed whether Sentinels send clients here
   * @param hasPeers whether the cluster has further members
   */
  public void follow(BooleanSupplier isCutOff, BooleanSupplier isNamed, BooleanSupplier hasPeers) {
    peers = hasPeers;
    cutOff = isCutOff;
    named = isNamed;
  }

  boolean isCutOff() { return cutOff.getAsBoolean(); }

  boolean isNamed() { return named.getAsBoolean(); }

  boolean hasPeers() {
    return peers.getAsBoolean();
  }

  LoopPauses pauses() {
    return pauses;
  }

  /** Called at least ten times a second. */
  public void onPulse() {
    pauses.onBeat(SystemClock.nanos());
  }

  void forEach(Consumer<ClientConnection> each) {
    List.copyOf(connections).forEach(each);
  }

  /** Listens on all ports for clients. */
  public Future<?> listen() {
    Future<?> listening = Future.succeededFuture();
    for (var door : doors) {
      listening = listening.compose(before -> listen(door));
    }
    return listening;
  }

  private Future<NetServer> listen(ClientDoor door) {
    var server = context.owner().createNetServer(door.options()).connectHandler(socket -> onConnection(socket, door))
        .exceptionHandler(failed -> RefusalLog.of(context.owner(), ClientLoop.class).onFailure("a client", failed));
    servers.add(server);
    return server.listen(door.port(), host);
  }

  /** Refuses new connections, and ends each open one when its commands are answered. */
  public Future<?> retire() {
    var ending = List.copyOf(servers);
    servers.clear();
    return Future.join(ending.stream().map(server -> server.shutdown(LONGEST_END)).toList());
  }

  public Future<?> close() {
    return Future.join(servers.stream().map(NetServer::close).toList());
  }

  /** Called about once a second. */
  public void onTick() {
    // Connections note an event with the time of the tick before it. So ages count only up to the previous tick.
    long previousMillis = nowMillis;
    nowMillis = SystemClock.steadyWallMillis();
    forEach(connection -> connection.onTick(previousMillis));
    boolean protects = clients.isProtected() && users.isOpen();
    if (protects && !hasProtected) {
      forEach(ClientLoop::endIfUnprotected);
    }
    hasProtected = protects;
  }

  /** The protected mode was switched on at run time. */
  private static void endIfUnprotected(ClientConnection connection) {
    if (connection.session().isUnprotected && connection.session().identity().user().isFree()) {
      connection.kill();
    }
  }

  /** Each client keeps its user. If that user is gone or off, the connection ends. */
  public void onUsers(UserTable latest) {
    if (!latest.equals(users)) {
      users = latest;
      forEach(connection -> connection.onUsers(latest));
    }
  }

  private void onConnection(NetSocket socket, ClientDoor door) {
    boolean isRemote = !new OwnMachine(host).has(socket.remoteAddress(), socket.localAddress());
    if (isRemote && clients.isProtected() && users.isOpen()) {
      refuse(socket, Errors.PROTECTED_MODE);
      return;
    }
    if (door.refusesCertificate(socket)) {
      refuse(socket, "ERR the certificate of this TLS session is no longer accepted; begin a new session");
      return;
    }
    if (door.isSentinel() && clients.isIsolated() && cutOff.getAsBoolean()) {
      // Each client then asks its next Sentinel. Some do not after an error or nil.
      socket.close();
      return;
    }
    var connection = new ClientConnection(socket, this, door.isSentinel());
    connection.session().scope = door.scope();
    connection.session().isUnprotected = isRemote && users.isOpen();
    if (clients.admit(connection)) {
      connections.add(connection);
      door.user(socket, users).ifPresent(connection::login);
      connection.onAccepted();
    } else {
      refuse(socket, Errors.TOO_MANY_CLIENTS);
    }
  }

  private static void refuse(NetSocket socket, String error) {
    socket.write(Buffer.buffer("-" + error + "\r\n"));
    socket.close();
  }

  void onClosed(ClientConnection connection) {
    connections.remove(connection);
    clients.remove(connection);
  }

  /** Samples the keys of a command for {@link HotKeys}. */
  void sample(List<Bytes> keys, int database) {
    untilSample -= keys.size();
    while (untilSample < 0) {
      meters.hotKeys().add(database, keys.get(keys.size() + untilSample), nowMillis);
      untilSample += random.nextInt(1, 2 * HotKeys.ONE_IN);
    }
  }

  void later(long millis, Runnable task) {
    context.owner().setTimer(millis, timer -> task.run());
  }

  void run(Runnable task) {
    context.runOnContext(nothing -> task.run());
  }

  /** Passes messages to connections of this loop. From any thread. The loop itself catches up first. */
  void deliver(long bytes, int listeners, Runnable delivery) {
    if (undelivered.isBehind() && isCurrent()) {
      takeDeliveries();
    }
    var counted = undelivered.counted(bytes + LISTENER_BYTES * listeners, delivery);
    deliveries.add(memory.published().counted(bytes + SharedMessage.EACH_BYTES * listeners, counted));
    run(this::takeDelivery);
  }

  /** Whether so many messages wait for this loop that its listeners count as lagging. From any thread. */
  boolean lags() {
    return undelivered.isFull() && !isCurrent();
  }

  private boolean isCurrent() { return context.equals(Vertx.currentContext()); }

  /** Before a client stops listening, it gets the messages that were published so far. */
  void takeDeliveries() {
    for (int left = deliveries.size(); left > 0; left--) {
      takeDelivery();
    }
  }

  private void takeDelivery() {
    var next = deliveries.poll();
    if (next != null) {
      next.run();
    }
  }

  /** Wall time at the last tick, which is exact enough for idle times. */
  long nowMillis() {
    return nowMillis;
  }

  /** A request that began before this time has timed out. */
  long oldestRequestHlc() {
    return Hlc.atMillis(turn.wallMillis() - maxTimeoutMillis);
  }

  UserTable users() {
    return users;
  }

  ClientSettings limits() {
    return limits;
  }

  RespLimits respLimits() {
    return respLimits;
  }

  ClientRegistry clients() {
    return clients;
  }

  CommandParser parser() {
    return parser;
  }

  CommandHandler handler() {
    return handler;
  }

  CommandMeters meters() {
    return meters;
  }

  Admission admission() {
    return admission;
  }

  RespBuffer buffer() {
    return buffer;
  }

  NodeMemory memory() {
    return memory;
  }

  LoopTurn turn() {
    return turn;
  }
}
