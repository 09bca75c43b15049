package dev.torc.client;

import dev.torc.client.ClientCall.Lane;
import dev.torc.client.ClientCall.Safety;
import io.vertx.core.Closeable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes each call to a node, until it has a reply or its time ends. Any thread may submit a call, and all else happens
 * on one event loop.
 *
 * <p>
 * An attempt that a node has refused is always repeated. One without a known outcome is a <em>doubt</em>. The
 * {@link Safety} of the call says whether it is repeated then. After a doubt, no error says that nothing was applied.
 *
 * <p>
 * A plain write has no id that replicas keep. A frozen node could apply it after its repetition, and undo later writes.
 * So each attempt names the time until which it may be applied, and the next one follows after that time.
 *
 * <p>
 * A call has no timer of its own. While calls are open, one timer looks at them all.
 */
final class Dispatcher implements KnownNode.Owner {
  private static final long MILLI = 1_000_000;
  private static final long TICK_MILLIS = 5;
  private static final long RING_MILLIS = 1_000;
  private static final long PARKED_NANOS = 50 * MILLI;
  private static final long STUCK_NANOS = 5_000 * MILLI;
  private static final long LONGEST_PAUSE_MILLIS = 250;
  /** Nodes whose clocks differ must all accept the deadline of a request, however short its timeout is. */
  private static final long LEAST_DEADLINE_MILLIS = 10_000;
  private static final long MOST_DEADLINE_MILLIS = 50_000;
  private static final long SKEW_MILLIS = 1_000;
  /** For so long an attempt of a plain write may be applied, and as long again for each megabyte. */
  private static final long UNTIL_MILLIS = 1_000;
  /** That time doubles with each attempt, because the nodes may be slow. */
  private static final int MAX_DOUBLINGS = 3;
  /** An MSET gets a second more for 10,000 keys. */
  private static final int WORDS_OF_A_MILLI = 20;
  /** So many reads earn one second read. A slow cluster thus gets a tenth more load at most. */
  private static final int READS_OF_A_HEDGE = 10;
  private static final int MOST_CREDIT = 100 * READS_OF_A_HEDGE;
  private static final byte[] ONCE = TorcCommand.word("KV.ONCE");
  private static final byte[] UNTIL = TorcCommand.word("UNTIL");

  final ClusterAddress cluster;
  final ContextInternal context;
  final ClientMeters meters;
  final NearCache cache;
  final Belongings belongings = new Belongings();
  private final NetClient client;
  private final ClientRing ring;
  private final String idPrefix = Long.toUnsignedString(new SecureRandom().nextLong(), 36) + ".";
  private final Closeable closeHook = done -> abort().onComplete(done);
  /** The end of the verticle that has made the client, or else that of Vert.x. */
  private final CloseFuture lifetime;
  private final Promise<Void> closed = Promise.promise();

  private final Queue<ClientCall> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final AtomicInteger openCalls = new AtomicInteger();
  private final AtomicLong openBytes = new AtomicLong();
  private volatile boolean isClosing;

  private final List<ClientCall> open = new ArrayList<>();
  /** The calls that wait for a connection. */
  private final Map<Lane, SequencedSet<ClientCall>> parked = new EnumMap<>(Lane.class);
  private long tickTimer = -1;
  private long ringTimer = -1;
  private boolean isAskingRing;
  private volatile boolean hasEnded;
  private boolean isCleanedUp;
  private int credit = MOST_CREDIT;
  private long ids;
  /** Why the last connection could not open; null if one has opened since. */
  private Throwable unreachable;

  Dispatcher(Vertx vertx, ClusterAddress cluster) {
    var options = cluster.options();
    this.cluster = cluster;
    this.context = NodeSocket.loopOf(vertx);
    this.lifetime = Vertx.currentContext() instanceof ContextInternal own && own.owner().equals(vertx)
        ? own.closeFuture()
        : context.closeFuture();
    this.client = vertx.createNetClient(new NetClientOptions().setTcpKeepAlive(true));
    this.ring = new ClientRing(cluster, host -> new KnownNode(host, this, 2 * options.maxOpenRequests));
    this.meters = new ClientMeters(options, openCalls);
    this.cache = new NearCache(options.cacheBytes, options.cacheAge, meters);
    Stream.of(Lane.values()).forEach(lane -> parked.put(lane, new LinkedHashSet<>()));
    lifetime.add(closeHook);
    context.runOnContext(nothing -> {
      ringTimer = context.setPeriodic(RING_MILLIS, timer -> onSecond());
      onSecond();
    });
  }

  // ---- from any thread

  Future<TorcReply> submit(ClientCall call) {
    var options = cluster.options();
    call.bytes = call.argumentBytes();
    call.startNanos = System.nanoTime();
    int calls = openCalls.incrementAndGet();
    long bytes = openBytes.addAndGet(call.bytes);
    if (call.isCleanup ? hasEnded : isClosing) {
      end(call, null, new TorcException.Unavailable("the client is closed", null));
    } else if (calls > options.maxOpenRequests || bytes > options.maxOpenBytes) {
      end(call, null, new TorcException.Overloaded("the client would have " + calls + " open requests with " + bytes
          + " bytes; allowed: " + options.maxOpenRequests + " and " + options.maxOpenBytes + ". Send less at once"));
    } else {
      inbox.add(call);
      if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
        context.runOnContext(nothing -> takeInbox());
      }
    }
    return call.result.future();
  }

  private void end(ClientCall call, TorcReply reply, TorcException failure) {
    openCalls.decrementAndGet();
    openBytes.addAndGet(-call.bytes);
    meters.onEnd(call.startNanos, failure);
    try {
      call.result.complete(reply, failure);
    } catch (RuntimeException ofHandler) {
      context.reportException(ofHandler);
    }
  }

  /** Ends the wait of a call that blocks. Its reply is nil, unless a node has served it by then. */
  void cancel(ClientCall call) {
    context.runOnContext(nothing -> {
      takeInbox();
      call.isCancelled = true;
      if (call.isOpen() && call.underWay > 0) {
        call.socket.hangUp();
      }
    });
  }

  /** Open calls may end first, unless they block. */
  Future<Void> close() {
    var done = NodeSocket.<Void>promise();
    closed.future().onComplete(done);
    if (!isClosing) {
      isClosing = true;
      context.runOnContext(nothing -> belongings.close().onComplete(ended -> context.runOnContext(back -> {
        isCleanedUp = true;
        takeInbox();
        onTick();
      })));
    }
    return done.future();
  }

  /** Vert.x, or the verticle that has made the client, is closing. */
  private Future<Void> abort() {
    isClosing = true;
    context.runOnContext(nothing -> shutDown());
    return closed.future();
  }

  // ---- time

  private void takeInbox() {
    isScheduled.set(false);
    long now = System.nanoTime();
    for (var call = inbox.poll(); call != null; call = inbox.poll()) {
      call.place = open.size();
      open.add(call);
      if (hasEnded) {
        finish(call, null, call.failure("the client is closed", null));
      } else {
        attempt(call, now);
      }
    }
    keepTicking();
  }

  private void keepTicking() {
    if (tickTimer < 0 && !hasEnded) {
      tickTimer = context.setTimer(TICK_MILLIS, timer -> {
        tickTimer = -1;
        onTick();
      });
    }
  }

  private void onTick() {
    long now = System.nanoTime();
    ring.nodes().forEach(node -> node.watch(now));
    var due = new ArrayList<ClientCall>(0);
    for (var call : open) {
      if (now - call.wakeNanos >= 0 || call.leftNanos(now) <= 0) {
        due.add(call);
      }
    }
    due.forEach(call -> onDue(call, now));
    if (isCleanedUp && open.stream().allMatch(call -> call.blocks)) {
      shutDown();
    } else if (!open.isEmpty()) {
      keepTicking();
    }
  }

  private void onDue(ClientCall call, long nowNanos) {
    if (!call.isOpen()) {
      return;
    }
    if (call.leftNanos(nowNanos) <= 0) {
      finish(call, null, call.failure("no node has served the request in " + call.timeoutNanos / MILLI + " ms",
          call.trouble == null && call.attempts == 0 ? unreachable : call.trouble));
      // A firewall may have dropped one connection to a node that answers on others.
      if (call.underWay > 0 && (call.lane == Lane.EXCLUSIVE || nowNanos - call.socket.activeNanos() > STUCK_NANOS)) {
        call.socket.close(new IOException("the connection has not answered a request within its timeout"));
      }
    } else if (call.underWay == 0) {
      attempt(call, nowNanos);
    } else {
      hedge(call, nowNanos);
    }
  }

  private void onSecond() {
    long now = System.nanoTime();
    ring.nodes().forEach(node -> {
      node.watch(now);
      node.closeIdle(now);
      node.refresh(ring.question(), now);
    });
    meters.onConnections(ring.nodes().stream().mapToInt(KnownNode::connections).sum());
    var choice = isAskingRing || hasEnded ? null : ring.choose(controlCall(), now);
    if (choice != null) {
      isAskingRing = true;
      choice.socket().ask(ring.question()).onComplete(answer -> isAskingRing = false)
          .onSuccess(answer -> ring.onAnswer(choice.node(), answer, now));
    }
  }

  /** A question that any node answers. */
  private ClientCall controlCall() {
    var call = new ClientCall(TorcCommand.words("PING"), null, Safety.READ, cluster.options().timeout);
    call.lane = Lane.CONTROL;
    return call;
  }

  private void shutDown() {
    if (!hasEnded) {
      hasEnded = true;
      context.owner().cancelTimer(ringTimer);
      lifetime.remove(closeHook);
      belongings.close();
      List.copyOf(open).forEach(call -> finish(call, null, call.failure("the client is closed", null)));
      ring.nodes().forEach(node -> node.retire("the client is closed"));
      meters.close();
      client.close().onComplete(ended -> closed.complete());
    }
  }

  // ---- connections

  @Override
  public Future<NodeSocket> connect(KnownNode node, Lane lane, long timeoutMillis) {
    return NodeSocket.open(context, client, node.host, cluster, ring.expectedAt(node), timeoutMillis)
        .compose(socket -> {
          long timer = context.setTimer(timeoutMillis,
              fired -> socket.close(new IOException("KV.RING got no answer in " + timeoutMillis + " ms")));
          long askedNanos = System.nanoTime();
          return socket.ask(ring.question())
              .compose(
                  answer -> hasEnded ? Future.<Void>succeededFuture() : ring.onFirstAnswer(node, answer, askedNanos))
              .compose(checked -> lane == Lane.TRACKED ? cache.track(socket) : Future.succeededFuture())
              .onComplete(ended -> context.owner().cancelTimer(timer)).onFailure(socket::close).map(socket);
        });
  }

  /** A connection for the caller alone, to a node that answers. From any thread. */
  Future<TorcConnection> connectAlone() {
    var call = controlCall();
    return submit(call).compose(pong -> connectAlone(call.node)).andThen(opened -> {
      if (opened.succeeded()) {
        belongings.add(opened.result(), opened.result()::close);
        opened.result().closed().onComplete(ended -> belongings.remove(opened.result()));
      }
    });
  }

  /** After KV.RING with a version, the node would not keep the order of KV.ONCE. */
  private Future<TorcConnection> connectAlone(KnownNode node) {
    var opened = TorcConnection.open(context.owner(), node.host, cluster, ring.expectedAt(node));
    return opened.compose(connection -> ring.isSeed(node)
        ? Future.succeededFuture(connection)
        : connection.send("KV.RING").compose(answer -> ring.check(node, answer))
            .map(connection).recover(failure -> connection.close().transform(ended -> Future
                .failedFuture(new TorcException.Unavailable(node.host + ": " + failure.getMessage(), failure)))));
  }

  @Override
  public void onConnected(Lane lane) {
    unreachable = null;
    unpark(lane);
  }

  /** A wrong password would not become right within the timeout, so the calls that wait fail at once. */
  @Override
  public void onUnreachable(KnownNode node, Throwable cause) {
    unreachable = new IOException(node.host + ": " + cause.getMessage(), cause);
    boolean isFinal = cause instanceof TorcException.Rejected rejected && rejected.isFinal()
        && ring.isSeed(node) && ring.nodes().stream().allMatch(other -> other.connections() == 0);
    for (var lane : Lane.values()) {
      for (var call : isFinal ? List.copyOf(parked.get(lane)) : List.<ClientCall>of()) {
        finish(call, null, call.doubts > 0 ? call.failure("the login has failed", cause) : (TorcException) cause);
      }
      unpark(lane);
    }
  }

  private void unpark(Lane lane) {
    var calls = parked.get(lane);
    long now = System.nanoTime();
    boolean goesOn = true;
    while (goesOn && !calls.isEmpty()) {
      goesOn = attempt(calls.getFirst(), now);
    }
  }

  // ---- attempts

  /** False if the call waits for a connection. */
  private boolean attempt(ClientCall call, long nowNanos) {
    if (call.isCancelled && (call.doubts == 0 || call.safety == Safety.READ)) {
      finish(call, TorcReply.NIL, null);
      return true;
    }
    var choice = ring.choose(call, nowNanos);
    if (choice == null) {
      parked.get(call.lane).add(call);
      call.wakeNanos = nowNanos + PARKED_NANOS;
      return false;
    }
    if (call.attempts > 0) {
      meters.onRetry();
    }
    leaveParked(call);
    send(call, choice, nowNanos);
    return true;
  }

  private void leaveParked(ClientCall call) {
    var calls = parked.get(call.lane);
    if (!calls.isEmpty()) {
      calls.remove(call);
    }
  }

  /** The first reply to a read counts. */
  private void hedge(ClientCall call, long nowNanos) {
    var choice = credit < READS_OF_A_HEDGE && call.node.isHealthy(nowNanos) ? null : ring.choose(call, nowNanos);
    if (choice == null) {
      call.wakeNanos = nowNanos + call.node.lateNanos();
    } else {
      credit = Math.max(0, credit - READS_OF_A_HEDGE);
      meters.onHedge();
      send(call, choice, nowNanos);
    }
  }

  private void send(ClientCall call, ClientRing.Choice choice, long nowNanos) {
    call.follow(ring.defaultLevel());
    boolean mayHedge = call.safety == Safety.READ && call.lane != Lane.EXCLUSIVE && call.underWay == 0;
    call.wakeNanos = nowNanos + (mayHedge ? choice.node().lateNanos() : call.timeoutNanos);
    call.node = choice.node();
    call.socket = choice.socket();
    call.attempts++;
    call.underWay++;
    var attempt = new Attempt(call, choice, nowNanos);
    for (int i = 0; i < call.before.size(); i++) {
      choice.socket().send(call.before.get(i), attempt);
    }
    choice.socket().send(wordsOf(call, nowNanos), attempt);
    for (int i = 0; i < call.after.size(); i++) {
      choice.socket().send(call.after.get(i), attempt);
    }
    if (call.isCancelled) {
      choice.socket().hangUp();
    }
  }

  private byte[][] wordsOf(ClientCall call, long nowNanos) {
    if (call.safety == Safety.EXACTLY_ONCE) {
      return withId(call, nowNanos);
    }
    if (call.safety != Safety.IDEMPOTENT || (call.id == null && !call.node.takesUntil())) {
      return call.words;
    }
    long millis = spanMillis(call, nowNanos);
    call.untilNanos = nowNanos + (millis + TICK_MILLIS) * MILLI;
    return withId(call, nowNanos, UNTIL, TorcCommand.word(call.node.wallMillis(nowNanos) + millis));
  }

  /**
   * For how long an attempt of a plain write may be applied. It leaves two thirds of the call's time for a repetition.
   * After an error of a node it does not, because that third may have been too short.
   */
  private static long spanMillis(ClientCall call, long nowNanos) {
    long millis = (UNTIL_MILLIS + ((UNTIL_MILLIS * call.bytes) >> 20)) << Math.min(call.attempts - 1, MAX_DOUBLINGS);
    long maxMillis = call.trouble instanceof TorcException.Rejected ? millis : call.leftNanos(nowNanos) / MILLI / 3;
    return Math.min(millis, maxMillis) + call.words.length / WORDS_OF_A_MILLI;
  }

  /**
   * Once an attempt may have been applied, id and deadline stay the same. After a refusal they stay while the deadline
   * fits the node's clock, because a script may have returned the same error after its writes.
   */
  private byte[][] withId(ClientCall call, long nowNanos, byte[]... options) {
    long wallMillis = call.node.wallMillis(nowNanos);
    long leftMillis = call.leftNanos(nowNanos) / MILLI;
    long aheadMillis = call.deadlineMillis - wallMillis;
    boolean fits = aheadMillis <= MOST_DEADLINE_MILLIS + SKEW_MILLIS
        && aheadMillis >= Math.min(leftMillis, LEAST_DEADLINE_MILLIS) - SKEW_MILLIS;
    if (call.id == null || (call.doubts == 0 && !fits)) {
      call.id = TorcCommand.word(idPrefix + Long.toString(ids++, 36));
      call.deadlineMillis = wallMillis + Math.clamp(leftMillis, LEAST_DEADLINE_MILLIS, MOST_DEADLINE_MILLIS);
    }
    var head = TorcCommand.words(ONCE, call.id, call.deadlineMillis, call.doubts + 1);
    var words = Arrays.copyOf(head, head.length + options.length + call.words.length);
    System.arraycopy(options, 0, words, head.length, options.length);
    System.arraycopy(call.words, 0, words, head.length + options.length, call.words.length);
    return words;
  }

  /** One send of a call, which collects the replies to its commands. */
  private final class Attempt implements NodeSocket.Receiver {
    private final ClientCall call;
    private final KnownNode node;
    private final NodeSocket socket;
    private final long sentNanos;
    /** Null if the call has only one command. */
    private final List<TorcReply> replies;
    private boolean isLost;

    private Attempt(ClientCall call, ClientRing.Choice choice, long sentNanos) {
      this.call = call;
      this.node = choice.node();
      this.socket = choice.socket();
      this.sentNanos = sentNanos;
      this.replies = call.before.isEmpty() && call.after.isEmpty() ? null : new ArrayList<>();
    }

    @Override
    public void onReply(TorcReply reply) {
      node.onReply();
      if (replies != null) {
        replies.add(reply);
        if (replies.size() <= call.before.size() + call.after.size()) {
          return;
        }
      }
      call.underWay--;
      if (call.safety == Safety.READ && call.lane != Lane.EXCLUSIVE) {
        node.onRead(System.nanoTime() - sentNanos);
        credit = Math.min(MOST_CREDIT, credit + 1);
      }
      if (call.isOpen() && replies == null) {
        onOutcome(call, node, reply);
      } else if (call.isOpen()) {
        onReplies(call, node, replies);
      }
      if (replies != null && reply.isError()) {
        socket.close(new IOException("a transaction or a session may still be open"));
      }
      if (call.lane == Lane.EXCLUSIVE) {
        unpark(Lane.EXCLUSIVE);
      }
    }

    @Override
    public void onLost(Throwable cause) {
      if (!isLost) {
        isLost = true;
        call.underWay--;
        if (call.isOpen()) {
          onDoubt(call, new IOException(node.host + ": " + cause.getMessage(), cause));
        }
      }
    }
  }

  // ---- outcomes

  /** If a command of a transaction is refused, its error says more than that of EXEC. */
  private void onReplies(ClientCall call, KnownNode node, List<TorcReply> replies) {
    int own = call.before.size();
    int failed = IntStream.range(0, own).filter(i -> replies.get(i).isError()).findFirst().orElse(own);
    if (failed < call.guards && call.safety != Safety.READ) {
      call.doubts++;
      finish(call, null, call.failure("it was sent behind a command that has failed",
          new TorcException.Rejected(replies.get(failed).asText())));
    } else if (failed < own && call.doubts > 0 && call.safety != Safety.READ) {
      onDoubt(call, new TorcException.Rejected(replies.get(failed).asText()));
    } else {
      if (call.onAfter != null && failed == own) {
        call.onAfter.accept(replies.subList(own + 1, replies.size()));
      }
      onOutcome(call, node, replies.get(failed));
    }
  }

  private void onOutcome(ClientCall call, KnownNode node, TorcReply reply) {
    if (!reply.isError()) {
      finish(call, reply, null);
      return;
    }
    var error = new TorcException.Rejected(reply.asText());
    if (error.code().equals("UNCERTAIN")) {
      node.avoid(System.nanoTime());
      onDoubt(call, error);
    } else if (TorcReply.REFUSALS.contains(error.code())) {
      if (!error.code().equals("TRYAGAIN")) {
        node.avoid(System.nanoTime());
      }
      repeat(call, error);
    } else if (call.doubts > 0 && call.script != null && error.code().equals("NOSCRIPT")) {
      loadAndRepeat(call, error);
    } else if (call.doubts == 0 || call.safety == Safety.READ
        || (call.safety == Safety.EXACTLY_ONCE && !error.isBeforeExecution())) {
      finish(call, null, error);
    } else {
      finish(call, null, call.failure("an attempt got no reply, and a later one was rejected", error));
    }
  }

  /** A repetition needs the words of the earlier attempt. As EVAL, it could apply the script twice. */
  private void loadAndRepeat(ClientCall call, Throwable cause) {
    var load = new ClientCall(TorcCommand.words("SCRIPT", "LOAD", call.script), null, Safety.READ,
        Duration.ofNanos(call.leftNanos(System.nanoTime())));
    load.isCleanup = true;
    call.script = null;
    submit(load).onComplete(ended -> context.runOnContext(nothing -> repeat(call, cause)));
  }

  private void onDoubt(ClientCall call, Throwable cause) {
    call.doubts++;
    if (call.safety == Safety.AT_MOST_ONCE) {
      finish(call, null, call.failure("the command is not safe to repeat", cause));
    } else if (call.safety != Safety.IDEMPOTENT) {
      repeat(call, cause);
    } else if (call.id != null) {
      repeat(call, cause);
      call.wakeNanos += Math.max(0, call.untilNanos - call.wakeNanos);
    } else if (call.socket.isClosedByNode() && !cluster.options().isSeedsOnly) {
      // The process has ended, or has answered all that it had begun. A load balancer also closes for a frozen node.
      repeat(call, cause);
    } else {
      finish(call, null, call.failure("the node could apply it after a repetition. Repetitions need the right to "
          + "send KV.RING", cause));
    }
  }

  /** The second attempt follows at the next tick. Later ones pause for a random time, which grows. */
  private void repeat(ClientCall call, Throwable cause) {
    long longest = Math.min(LONGEST_PAUSE_MILLIS, TICK_MILLIS << Math.min(call.attempts, 10)) * MILLI;
    call.trouble = cause;
    call.wakeNanos = System.nanoTime()
        + (call.attempts == 1 ? 0 : ThreadLocalRandom.current().nextLong(longest / 2, longest));
  }

  private void finish(ClientCall call, TorcReply reply, TorcException failure) {
    var last = open.removeLast();
    if (last.place != call.place) {
      open.set(call.place, last);
      last.place = call.place;
    }
    call.place = -1;
    leaveParked(call);
    end(call, reply, failure);
  }
}
