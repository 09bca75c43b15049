package dev.torc.verticles.peer;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.time.Backoff;
import dev.torc.cluster.wire.PeerCodec;
import dev.torc.cluster.wire.PeerHello;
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
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop's connection to one peer. When it breaks, it is opened again, with growing pauses.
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
  private final Written written;
  private final Runnable onChange;
  private final Backoff backoff;
  private final Deque<Held> held = new ArrayDeque<>();
  private final ForwardedRequests forwarded;
  private final OrderedNotices notices;
  private Member peer;
  private FrameSocket socket;
  private boolean ready;
  private boolean isTurnOfNotices;
  private boolean owesAnswer;
  private boolean wasOwing;
  private long askedNanos;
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

  /** A large request that waits for room in the queue. */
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
      PeerEvents machines, LoopTurn turn, Written written, Member peer,
      Runnable onChange) {
    this.vertx = vertx;
    this.client = client;
    this.hello = hello;
    this.settings = settings;
    this.key = key;
    this.memory = memory;
    this.machines = machines;
    this.turn = turn;
    this.forwarded = new ForwardedRequests(turn::lacksCores, action -> turn.after(ForwardedRequests.MOST_NANOS, action),
        this::sendQueued);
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
    held.clear();
    if (socket != null) {
      socket.close();
    }
  }

  /** This node demands the cluster key. A connection from before proves it while its requests go on. */
  void onKeyDemanded() {
    if (ready) {
      prove();
    }
  }

  boolean isReady() { return ready; }

  /** For how long the peer has owed an answer, and has sent none. */
  long silentNanos() {
    return owesAnswer ? SystemClock.nanos() - askedNanos : 0;
  }

  boolean send(PeerMessage message) {
    if (ready && message instanceof PeerMessage.Notice notice && notice.subject().keepsOrder()) {
      return notices.send(notice,
          (bytes, encoded) -> (held.isEmpty() || bytes <= settings.chunkBytes()) && socket.sendInOrder(bytes, encoded),
          SystemClock.nanos());
    }
    return ready && onQueued(queue(written.of(message, format)), message);
  }

  private void sendQueued() {
    if (socket != null) {
      socket.sendQueued();
    }
  }

  private boolean onQueued(boolean isQueued, PeerMessage message) {
    if (isQueued) {
      forwarded.onQueued(message);
    }
    if (isQueued && !owesAnswer && expectsAnswer(message)) {
      owesAnswer = true;
      askedNanos = SystemClock.nanos();
    }
    return isQueued;
  }

  private static boolean expectsAnswer(PeerMessage message) {
    return message instanceof PeerMessage.Together together
        ? together.parts().stream().anyMatch(PeerLink::expectsAnswer)
        : message instanceof PeerMessage.Ask ask && ask.id() != Effect.Store.UNANSWERED;
  }

  /**
   * Whether the link is closed, or has brought no answer since before the last call. A firewall may drop its packets.
   */
  boolean fails() {
    boolean isSilent = wasOwing;
    owesAnswer &= ready;
    wasOwing = owesAnswer;
    return !ready || isSilent;
  }

  /** A large request does not pass those that are held. */
  private boolean queue(ByteWriter request) {
    return (!isLarge(request) || held.isEmpty() && socket.reserve(request.size())) && socket.queue(request);
  }

  private boolean isLarge(ByteWriter request) {
    return request.size() > settings.chunkBytes();
  }

  /** False if the request is neither sent nor held. */
  boolean sendOrHold(PeerMessage.Single request, LongConsumer undelivered, LongPredicate isAwaited) {
    if (!ready) {
      return false;
    }
    var bytes = written.of(request, format);
    if (onQueued(queue(bytes), request)) {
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

  /** Sends what has room by now. Of the other requests, only the awaited ones stay. */
  void sendHeld() {
    if (held.isEmpty() && notices.isEmpty()) {
      return;
    }
    sendWaiting();
    notices.dropIfStalled(SystemClock.nanos());
    var givenUp = new ArrayList<Held>();
    held.removeIf(it -> !it.isAwaited.test(it.request.id()) && givenUp.add(it));
    givenUp.forEach(it -> it.undelivered.accept(it.request.id()));
  }

  long waitingBytes() {
    return socket == null ? 0 : socket.waitingBytes();
  }

  void close() {
    closed = true;
    if (socket != null) {
      socket.close();
    }
  }

  private void connect() {
    long mine = ++attempt;
    HostNames.of(vertx).connect(client, peer.peerPort(), peer.host())
        .onComplete(connected -> onConnected(connected, mine), failure -> {
          if (mine == attempt) {
            retry();
          }
        });
  }

  private void onConnected(NetSocket connected, long itsAttempt) {
    if (closed || itsAttempt != attempt) {
      connected.close();
      return;
    }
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
        greeted.close();
      }
    });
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
      owesAnswer = false;
      wasOwing = false;
      var decoded = PeerCodec.decode(message, format);
      forwarded.onReceived(decoded);
      machines.onPeerMessage(0, decoded);
      return;
    }
    if (message.length == 0) {
      turnAway(peer.name() + " at " + address()
          + " refuses this node: it has another cluster or format 1, or this node has left");
      return;
    }
    var greeting = PeerHello.decode(message);
    if (!greeting.node().equals(peer.id())) {
      turnAway("another node than " + peer.name() + " answers at " + address());
    } else if (key.isDemanded() && !isProved) {
      reconnect();
    } else {
      socket.takeLargeMessages();
      socket.onDrained(this::onDrained);
      format = Math.min(hello.format(), greeting.format());
      ready = true;
      warned = false;
      backoff.reset();
      onChange.run();
    }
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

  private void onClosed() {
    boolean was = ready;
    held.clear();
    notices.clear();
    ready = false;
    socket = null;
    if (was) {
      onChange.run();
    } else {
      isSecure = settings.tls().isNextSecure(isSecure);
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
