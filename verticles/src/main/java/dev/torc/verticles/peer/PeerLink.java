package dev.torc.verticles.peer;

import dev.torc.cluster.data.time.Backoff;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.admission.KeyDesk;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.gossip.HostNames;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.PeerEvents;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.Handshake;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop's connection to one peer. When it breaks, or its {@link LinkWatch} finds it dead, it is opened again.
 * The first attempt begins at once, and requests wait for it. Further attempts follow with growing pauses.
 *
 * <p>
 * A write is answered after W acknowledgements, while its copies for slower replicas are still queued. So the limit for
 * the commands of clients does not keep the queue from filling. A large request without room is held, as long as an
 * outcome depends on it. It is not encoded meanwhile, and its value counts in the memory of the client's command. After
 * the outcome it is undelivered, and the replica gets a hint.
 *
 * <p>
 * Held requests and waiting {@link OrderedNotices} take turns for the room, so that neither starves the other.
 */
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  private final Vertx vertx;
  private final NetClient client;
  private final PeerHello hello;
  private final PeerSettings settings;
  private final ClusterKey key;
  private final NodeMemory memory;
  private final PeerEvents machines;
  private final LoopTurn turn;
  private final PeerEstimates estimates;
  private final Written written;
  private final Runnable onChange;
  private final Backoff backoff;
  private final Deque<Held> held = new ArrayDeque<>();
  private final OrderedNotices notices;
  private Member peer;
  private FrameSocket socket;
  private boolean ready;
  private boolean isTurnOfNotices;
  private boolean isOpening = true;
  /** When the last step of opening has begun or ended: the attempt, or the hello. */
  private long stepMicros;
  private long connectMicros;
  private long diedMicros = Long.MIN_VALUE / 2;
  private boolean hasDiedTwice;
  /** The handshake for the cluster key on this connection; null before it begins. */
  private Handshake.Caller proof;
  private boolean isProved;
  /** The format that both nodes have agreed on. */
  private int format;
  /** Whether the next attempt uses TLS. */
  private boolean isSecure;
  private boolean warned;
  private boolean closed;
  private long retryTimer = -1;
  private long attempt;

  /** A large request that waits for room in the queue, or any request that waits for the connection. */
  private record Held(PeerMessage.Single request, int bytes, LongConsumer undelivered, LongPredicate isAwaited) {}

  /** Encodes a message in a format. */
  interface Written {
    ByteWriter of(PeerMessage message, int format);
  }

  /**
   * @param written the encoded message, valid until the next call
   * @param onChange called when the link becomes usable or unusable
   */
  PeerLink(Vertx vertx, NetClient client, PeerHello hello, PeerSettings settings, ClusterKey key, NodeMemory memory,
      PeerEvents machines, LoopTurn turn, PeerEstimates estimates, Written written, Member peer,
      Runnable onChange) {
    this.vertx = vertx;
    this.client = client;
    this.hello = hello;
    this.settings = settings;
    this.key = key;
    this.memory = memory;
    this.machines = machines;
    this.turn = turn;
    this.estimates = estimates;
    this.written = written;
    this.notices = new OrderedNotices(memory, message -> written.of(message, format));
    this.peer = peer;
    this.onChange = onChange;
    this.backoff = new Backoff(settings.reconnectMinMillis(), settings.reconnectMaxMillis());
    this.isSecure = settings.tls().isFirstSecure();
    connect();
  }

  /**
   * Receives the peer's entry from gossip. If its address has changed, the next attempt uses the new one.
   *
   * @param isBack whether gossip has just heard the peer again after it was away
   */
  void onMember(Member member, boolean isBack) {
    boolean isRestarted = member.generation() != peer.generation();
    peer = member;
    if ((isBack || isRestarted) && !ready && !closed) {
      backoff.reset();
      isOpening = true;
      reconnect();
    }
  }

  /** Packets of a present attempt or hello may have been lost, so a new one starts. */
  private void reconnect() {
    vertx.cancelTimer(retryTimer);
    if (socket != null) {
      socket.onClose(() -> {});
      socket.close();
      socket = null;
    }
    connect();
  }

  /**
   * Closes the connection to a peer that went silent. A connection that survives a partition does not notice its end
   * quickly, because TCP repeats packets at growing intervals. Requests would wait as long again as the partition
   * lasted. A new connection is open within the pauses of {@link #retry}.
   */
  void onDown() {
    if (socket != null) {
      socket.abort();
    }
  }

  /** This node demands the cluster key. A connection from before proves it while its requests go on. */
  void onKeyDemanded() {
    if (ready) {
      prove();
    }
  }

  boolean isReady() { return ready; }

  /** Whether the first attempt to connect is in progress. */
  boolean isOpening() { return isOpening; }

  boolean isSilent() { return ready && socket.isSilent(); }

  /** Whether the link is closed or silent, or dies again and again. That happens if only large packets are lost. */
  boolean fails() {
    return !ready || isSilent() || (hasDiedTwice && hasDiedRecently());
  }

  private boolean hasDiedRecently() {
    return FrameSocket.micros() - diedMicros < PeerLinks.FORGOTTEN_MICROS;
  }

  boolean send(PeerMessage message) {
    if (ready && message instanceof PeerMessage.Notice notice && notice.subject().keepsOrder()) {
      return notices.send(notice,
          (bytes, encoded) -> (held.isEmpty() || bytes <= settings.chunkBytes()) && socket.sendInOrder(bytes, encoded),
          SystemClock.nanos());
    }
    return ready && send(written.of(message, format));
  }

  /** As {@link FrameSocket#sendBehind}. */
  boolean sendBehind(PeerMessage message) {
    if (!ready) {
      return false;
    }
    var bytes = written.of(message, format);
    return isLarge(bytes) ? send(bytes) : socket.sendBehind(bytes);
  }

  /** A large request does not pass those that are held. */
  private boolean send(ByteWriter request) {
    return (!isLarge(request) || held.isEmpty() && socket.reserve(request.size())) && socket.send(request);
  }

  private boolean isLarge(ByteWriter request) {
    return request.size() > settings.chunkBytes();
  }

  /** False if the request is neither sent nor held. */
  boolean sendOrHold(PeerMessage.Single request, LongConsumer undelivered, LongPredicate isAwaited) {
    if (!ready) {
      return isOpening && isAwaited.test(request.id()) && held.add(new Held(request, 0, undelivered, isAwaited));
    }
    var bytes = written.of(request, format);
    if (send(bytes)) {
      return true;
    }
    return isLarge(bytes) && bytes.size() <= settings.queueLimitBytes() && isAwaited.test(request.id())
        && held.add(new Held(request, bytes.size(), undelivered, isAwaited));
  }

  /** Either requests or notices leave, in their order and while there is room. The turn passes when one has left. */
  private void sendWaiting() {
    if (!notices.isEmpty() && (isTurnOfNotices || held.isEmpty())) {
      isTurnOfNotices = !notices.sendWaiting(socket::sendInOrder);
      return;
    }
    while (!held.isEmpty() && socket.reserve(held.peek().bytes)
        && socket.send(written.of(held.peek().request, format))) {
      held.remove();
      isTurnOfNotices = true;
    }
  }

  private void onDrained() {
    notices.onDrained();
    sendWaiting();
  }

  /** Watches the connection, and sends what has room by now. Of the other requests, only the awaited ones stay. */
  void onTick(long nowMicros, Moment now) {
    if (ready && socket.onTick(nowMicros, now)) {
      LOG.debug("{} has not answered a ping, so its link is opened again", peer.name());
      hasDiedTwice = hasDiedRecently();
      diedMicros = nowMicros;
      socket.abort();
    }
    if (held.isEmpty() && notices.isEmpty()) {
      return;
    }
    if (ready) {
      sendWaiting();
      notices.dropIfStalled(SystemClock.nanos(), estimates.roundTripMillis(peer.id()));
    }
    var givenUp = new ArrayList<Held>();
    held.removeIf(it -> !it.isAwaited.test(it.request.id()) && givenUp.add(it));
    givenUp.forEach(it -> it.undelivered.accept(it.request.id()));
  }

  /** The requests that have waited for the connection are sent if it is ready, and are undelivered otherwise. */
  void endOpening() {
    isOpening = false;
    var waiting = List.copyOf(held);
    held.clear();
    for (var it : waiting) {
      if (!sendOrHold(it.request, it.undelivered, it.isAwaited)) {
        it.undelivered.accept(it.request.id());
      }
    }
  }

  long waitingBytes() {
    return socket == null ? 0 : socket.waitingBytes();
  }

  void close() {
    closed = true;
    isOpening = false;
    if (socket != null) {
      socket.close();
    }
  }

  private void connect() {
    long mine = ++attempt;
    stepMicros = FrameSocket.micros();
    HostNames.of(vertx).connect(client, peer.peerPort(), peer.host())
        .onComplete(connected -> onConnected(connected, mine), failure -> {
          if (mine == attempt) {
            onFailed();
          }
        });
  }

  private void onConnected(NetSocket connected, long itsAttempt) {
    if (closed || itsAttempt != attempt) {
      connected.close();
      return;
    }
    connectMicros = endStep();
    settings.tls().connect(connected, isSecure);
    socket = new FrameSocket(connected, turn, settings, memory, vertx.getOrCreateContext(), message -> {
      if (itsAttempt == attempt && socket != null) {
        onMessage(message);
      }
    });
    socket.onClose(this::onClosed);
    proof = null;
    isProved = false;
    if (key.isDemanded()) {
      prove();
    } else {
      socket.send(hello.encode());
    }
    var greeted = socket;
    vertx.setTimer(PeerServer.HELLO_MILLIS, timer -> {
      if (!ready) {
        greeted.abort();
      }
    });
  }

  /** Returns how long the step has taken. */
  private long endStep() {
    long begun = stepMicros;
    stepMicros = FrameSocket.micros();
    return stepMicros - begun;
  }

  private void prove() {
    if (proof != null) {
      return;
    }
    var own = key.own();
    if (own.isEmpty()) {
      turnAway(peer.name() + " at " + address() + " demands the cluster key, which this node lacks. Start this node"
          + " again, with the password of an administrator");
      return;
    }
    proof = new Handshake.Caller(Handshake.Purpose.LINK, KeyDesk.subject(peer), own.get());
    socket.send(proof.opening());
    var proving = socket;
    vertx.setTimer(PeerServer.HELLO_MILLIS, timer -> {
      if (socket == proving && !isProved) {
        proving.close();
      }
    });
  }

  /** Returns whether the message belongs to the proof of the cluster key. */
  private boolean onProof(byte[] message) {
    if (Handshake.Demand.in(message).isPresent()) {
      prove();
      return true;
    }
    if (proof == null || ready && !Handshake.begins(message)) {
      return false;
    }
    var session = Handshake.begins(message) ? proof.onReply(message) : Optional.<Handshake.Session>empty();
    if (session.isEmpty()) {
      warned |= key.stage() == ClusterKey.Stage.PROVISIONAL;
      turnAway("the node at " + address() + " does not prove the cluster key as " + peer.name()
          + ": it is another node, or it has another torc.cluster.secret or an older release");
      return true;
    }
    isProved = true;
    socket.send(session.get().confirmation());
    if (!ready) {
      socket.send(hello.encode());
    }
    return true;
  }

  private void onMessage(byte[] message) {
    if (!isProved && onProof(message)) {
      return;
    }
    if (ready) {
      machines.onPeerMessage(0, PeerCodec.decode(message, format));
      return;
    }
    if (message.length == 0) {
      turnAway(peer.name() + " at " + address()
          + " refuses this node: it has another cluster or format, or this node has left");
      return;
    }
    var greeting = PeerHello.decode(message);
    if (!greeting.node().equals(peer.id())) {
      turnAway("another node than " + peer.name() + " answers at " + address());
    } else if (key.isDemanded() && !isProved) {
      reconnect();
    } else {
      onReady(Math.min(hello.format(), greeting.format()));
    }
  }

  /**
   * The first requests need a round trip before a ping has measured one. Each step of opening has taken at least one.
   */
  private void onReady(int agreedFormat) {
    long roundTripMicros = Math.min(connectMicros, endStep());
    if (estimates.distanceMicros(peer.id()) == 0) {
      estimates.onRoundTrip(peer.id(), roundTripMicros);
    }
    format = agreedFormat;
    socket.onConnected(new LinkWatch(peer.id(), estimates, stepMicros));
    socket.onDrained(this::onDrained);
    ready = true;
    warned = false;
    backoff.reset();
    endOpening();
    onChange.run();
  }

  /** Logs the reason once, however often the link is tried again. */
  private void turnAway(String why) {
    if (!warned) {
      warned = true;
      LOG.warn(why);
    }
    socket.close();
  }

  private String address() {
    return peer.host() + ":" + peer.peerPort();
  }

  /** A peer that ends each connection soon after its hello is not tried without a pause. */
  private void onClosed() {
    socket = null;
    if (!ready) {
      isSecure = settings.tls().isNextSecure(isSecure);
      onFailed();
      return;
    }
    held.clear();
    notices.clear();
    ready = false;
    onChange.run();
    if (closed || endStep() < 1_000 * settings.reconnectMinMillis()) {
      retry();
    } else {
      isOpening = true;
      connect();
      onChange.run();
    }
  }

  private void onFailed() {
    if (isOpening) {
      endOpening();
      onChange.run();
    }
    retry();
  }

  private void retry() {
    if (!closed) {
      retryTimer = vertx.setTimer(backoff.nextMillis(), timer -> {
        if (!closed) {
          connect();
        }
      });
    }
  }
}
