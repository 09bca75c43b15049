package dev.torc.verticles.client.command;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.PeerMessage.Notice;
import dev.torc.cluster.pubsub.broadcast.Announcement;
import dev.torc.cluster.pubsub.broadcast.Broadcast;
import dev.torc.cluster.pubsub.broadcast.Envelope;
import dev.torc.cluster.pubsub.broadcast.EnvelopeCodec;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.cluster.pubsub.broadcast.Reception;
import dev.torc.cluster.pubsub.broadcast.StreamPart;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.verticles.client.connection.Channels;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.connection.Polls;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * Runs the {@link Broadcast} of this node: its envelopes, its ticks and its view of the members. Any thread may use it.
 * Beside a member of format 6, each message is a notice of its own, which may be lost.
 */
public final class BroadcastShell {
  private static final long TICK_MILLIS = 20;
  /** So long the node listens after its last subscriber, so that the next one need not wait. */
  private static final long LINGER_MILLIS = 10_000;

  private record Awaiting(int kinds, Runnable then) {}

  private final SharedView shared;
  private final ClientRegistry clients;
  private final NodeSubscribers subscribers;
  private final Broadcast broadcast;
  /** By the kind of message: when a client last asked for it. */
  private final long[] wantedMillis = new long[Message.Kind.values().length];
  /** The kinds that the other nodes were told, and those that they are known to have learned. */
  private int toldKinds;
  private int knownKinds;
  private final List<Awaiting> awaitingKinds = new ArrayList<>();
  /** Null until the node has links. */
  private Context loop;
  private ToLongFunction<NodeId> roundTripMillis;
  private boolean hasEnvelopes;
  private boolean isFlushDue;
  private boolean isTickDue;
  /** The receivers of a part share its bytes. */
  private StreamPart encodedPart;
  private Bytes encoded;

  BroadcastShell(SharedView shared, ClientRegistry clients, Broadcast.Limits limits) {
    this.shared = shared;
    this.clients = clients;
    this.subscribers = new NodeSubscribers(shared, clients);
    this.broadcast = new Broadcast(shared.current().self().id(), new SecureRandom().nextLong(), limits, subscribers,
        this::send, SystemClock.now());
    clients.redirects().connect((message, isReceived) -> {
      var unused = announce(Announcement.of(List.of(message)))
          .thenAccept(reception -> isReceived.accept(reception.receivers(0) > 0 || !reception.isComplete()));
    });
  }

  NodeSubscribers subscribers() {
    return subscribers;
  }

  /** @param roundTrips are read on this event loop */
  public synchronized void start(Context context, ToLongFunction<NodeId> roundTrips) {
    loop = context;
    roundTripMillis = roundTrips;
    shared.follow(context, view -> review());
  }

  // ---- Messages.

  /** The result is completed on any thread, and never fails. */
  public synchronized CompletableFuture<Reception> announce(Announcement announcement) {
    if (!hasEnvelopes && shared.current().members().size() > 1) {
      return CompletableFuture.completedFuture(postEach(announcement.messages()));
    }
    var settled = new CompletableFuture<Reception>();
    broadcast.announce(subscribers.withOwners(announcement), settled::complete, SystemClock.now());
    if (!isFlushDue && broadcast.hasUnsent()) {
      isFlushDue = true;
      Objects.requireNonNullElse(Vertx.currentContext(), loop).runOnContext(nothing -> flush());
    }
    if (!isFlushDue) {
      afterEvent();
    }
    return settled;
  }

  synchronized boolean reachesMajority() {
    return broadcast.reachesMajority();
  }

  /** No command waits for the message. */
  void send(Message message) {
    var unused = announce(Announcement.of(List.of(message)));
  }

  private synchronized void flush() {
    isFlushDue = false;
    broadcast.flush(SystemClock.now());
    afterEvent();
  }

  @SuppressWarnings("ReferenceEquality")
  private void send(NodeId to, Envelope envelope) {
    if (envelope.part().isPresent() && envelope.part().get() != encodedPart) {
      encodedPart = envelope.part().get();
      encoded = EnvelopeCodec.body(encodedPart);
    }
    shared.post(to, new Notice(PeerMessage.Subject.ENVELOPE, EnvelopeCodec.header(envelope),
        envelope.part().isPresent() ? encoded : Bytes.EMPTY));
  }

  public void onEnvelope(Notice notice) {
    onEnvelope(EnvelopeCodec.decode(notice.name(), notice.text()));
  }

  private synchronized void onEnvelope(Envelope envelope) {
    broadcast.onEnvelope(envelope, SystemClock.now());
    afterEvent();
  }

  // ---- Format 6.

  private Reception postEach(List<Message> messages) {
    var reception = new Reception(messages.size());
    for (int i = 0; i < messages.size(); i++) {
      var message = messages.get(i);
      var subject = switch (message.kind()) {
        case CHANNEL -> Optional.of(PeerMessage.Subject.CHANNEL);
        case SHARD -> Optional.of(PeerMessage.Subject.SHARD);
        case EVENT -> Optional.of(PeerMessage.Subject.KEY);
        case COMMAND, INVALIDATION -> Optional.<PeerMessage.Subject>empty();
      };
      subject.ifPresent(it -> shared.postToAll(new Notice(it, message.name(), message.text())));
      var parcel = subscribers.address(message, true);
      reception.add(i, parcel.receivers(), true);
      parcel.deliver();
    }
    return reception;
  }

  /** Whether the receivers at other nodes are counted with each message. */
  synchronized boolean hasEnvelopes() {
    return hasEnvelopes;
  }

  public void onNotice(Message.Kind kind, Notice notice) {
    subscribers.address(new Message(kind, notice.name(), notice.text()), false).deliver();
  }

  // ---- Subscriptions.

  /**
   * Whether the other nodes know that this one listens for these kinds of messages.
   *
   * @param later otherwise follows on any thread, when they know it
   */
  public synchronized boolean listens(int kinds, Runnable later) {
    onWanted(kinds);
    if ((kinds & ~toldKinds) != 0) {
      tell(toldKinds | kinds);
    }
    return (kinds & ~knownKinds) == 0 || !awaitingKinds.add(new Awaiting(kinds, later));
  }

  /**
   * Whether each message that a publisher has counted is on its way to its subscribers.
   *
   * @param later otherwise follows on any thread, when the present ones are
   */
  synchronized boolean hasDelivered(Runnable later) {
    return !broadcast.deliversLater(later::run, SystemClock.now());
  }

  private void onWanted(int kinds) {
    for (var kind : Message.Kind.values()) {
      if ((kinds & kind.bit()) != 0) {
        wantedMillis[kind.ordinal()] = SystemClock.now().steadyMillis();
      }
    }
  }

  /** Without a majority, the subscriber is taken too. The gap in a stream disconnects it if it misses a message. */
  private void tell(int kinds) {
    toldKinds = kinds;
    knownKinds &= kinds;
    broadcast.listen(kinds, isCertain -> {
      knownKinds |= kinds & toldKinds;
      var due = awaitingKinds.stream().filter(it -> (it.kinds & ~knownKinds) == 0).toList();
      awaitingKinds.removeIf(it -> (it.kinds & ~knownKinds) == 0);
      due.forEach(it -> it.then.run());
    }, SystemClock.now());
    afterEvent();
  }

  /** Asks the nodes that may have listeners. A silent one is late afterwards, so it delays only one command. */
  public CompletableFuture<List<Bytes>> askListeners(PubSubCommand.Kind kind, Bytes question) {
    var asked = SystemClock.now();
    return clients.polls().ask(census(kind, question), shared).thenApply(answers -> {
      onSilent(answers.missing(), asked);
      return answers.texts();
    });
  }

  private synchronized Polls.Question census(PubSubCommand.Kind kind, Bytes question) {
    return new Polls.Question(PeerMessage.Subject.CENSUS, question,
        hasEnvelopes ? broadcast.listening(Channels.kindsOf(kind)) : shared.current().othersAlive(),
        hasEnvelopes ? broadcast.lateMillis() : Polls.TIMEOUT_MILLIS, this::isTimely);
  }

  private synchronized boolean isTimely(NodeId node) {
    return !broadcast.isLate(node);
  }

  private synchronized void onSilent(List<NodeId> nodes, Moment asked) {
    if (!nodes.isEmpty()) {
      broadcast.onSilent(nodes, asked, SystemClock.now());
      afterEvent();
    }
  }

  // ---- Time.

  /** On the event loop of {@link #start}. */
  public void onSecond() {
    review();
    subscribers.onSecond(shared.current());
  }

  private synchronized void review() {
    var view = shared.current();
    var now = SystemClock.now();
    hasEnvelopes = view.format() > Format.SIXTH;
    broadcast.onMembers(!hasEnvelopes
        ? List.of()
        : view.others().stream().map(node -> new Broadcast.Member(node, view.isAlive(node),
            view.standing(node) == ClusterView.Standing.DOWN, roundTripMillis.applyAsLong(node))).toList(),
        now);
    int kinds = subscribers.kinds();
    onWanted(kinds);
    for (var kind : Message.Kind.values()) {
      kinds |= now.steadyMillis() - wantedMillis[kind.ordinal()] < LINGER_MILLIS ? toldKinds & kind.bit() : 0;
    }
    if (kinds != toldKinds && awaitingKinds.isEmpty()) {
      tell(kinds);
    }
    afterEvent();
  }

  private void onTick() {
    synchronized (this) {
      isTickDue = false;
      broadcast.onTick(SystemClock.now());
      afterEvent();
    }
    clients.polls().onPulse(node -> true);
  }

  private void afterEvent() {
    encodedPart = null;
    encoded = null;
    boolean isMonitored = (broadcast.otherKinds() & Message.Kind.COMMAND.bit()) != 0;
    clients.monitors().forwardTo(isMonitored ? this::send : null);
    if (!isTickDue && loop != null && broadcast.isBusy()) {
      isTickDue = true;
      loop.runOnContext(nothing -> loop.owner().setTimer(TICK_MILLIS, timer -> onTick()));
    }
  }
}
