package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;

/** Passes the messages that reach a node to its event loops, and checks that late requests are refused. */
public final class SimInbox {
  /** The origin of a link is the index of its node, plus this for each event loop before its own. */
  private static final long ORIGINS_OF_LOOP = 1_000;
  private static final int FULL_QUEUE_STEPS = 2 * SimConfig.MAX_OPEN;
  private static final long LEDGER_WATCH_MILLIS = 5_000;

  private final SimNode node;
  private final SimCluster cluster;
  private final RandomStream random;
  private final List<SimNetwork.Envelope> unread = new ArrayList<>();

  SimInbox(SimNode node) {
    this.node = node;
    this.cluster = node.cluster();
    this.random = cluster.kernel().stream("inbox", node.index());
  }

  /** A message that the network did not carry. */
  public void onArrival(int from, PeerMessage.Single message, long sentWallMillis) {
    onArrival(new SimNetwork.Envelope(from, node.loops().asker(message.id()).number(), cluster.node(from).id(),
        node.id(), message, sentWallMillis));
  }

  void onArrival(SimNetwork.Envelope envelope) {
    if (!envelope.to().equals(node.id())) {
      return;
    }
    if (node.isUp()) {
      node.whenAwake(() -> receiveIfRoom(envelope));
    } else if (SimNetwork.isAsk(envelope.message()) && random.happens(0.5)) {
      for (var ask : SimNetwork.parts(envelope.message())) {
        cluster.kernel().after(1, () -> cluster.node(envelope.from()).onUndelivered(ask.id()));
      }
    }
  }

  /** A part of a large answer has arrived. */
  void onBytes(SimNetwork.Envelope answer) {
    if (node.isAwake()) {
      node.loops().of(answer.loop()).link(answer.from()).filter(SimLink::passes).ifPresent(SimLink::onBytes);
    }
  }

  /** An answer returns by the link of its request. */
  void answer(long origin, PeerMessage message) {
    cluster.network().send(node, (int) (origin / ORIGINS_OF_LOOP), cluster.node((int) (origin % ORIGINS_OF_LOOP)).id(),
        message);
  }

  /** While the queue of its store is full, a node does not read from its peers. */
  private void receiveIfRoom(SimNetwork.Envelope envelope) {
    if (unread.isEmpty() && node.disk().queued() < FULL_QUEUE_STEPS) {
      receive(envelope);
    } else if (unread.add(envelope) && unread.size() == 1) {
      cluster.kernel().after(1, this::readIfRoom);
    }
  }

  private void readIfRoom() {
    if (node.disk().queued() < FULL_QUEUE_STEPS) {
      var envelopes = List.copyOf(unread);
      unread.clear();
      envelopes.forEach(this::onArrival);
    } else {
      cluster.kernel().after(1, this::readIfRoom);
    }
  }

  private void receive(SimNetwork.Envelope envelope) {
    long origin = envelope.from() + ORIGINS_OF_LOOP * envelope.loop();
    boolean isAnswer = SimNetwork.isAnswer(envelope.message());
    var loop = isAnswer ? node.loops().of(envelope.loop()) : node.loops().acceptor(origin);
    if (isOfStranger(envelope) || (isAnswer && !loop.passes(envelope.from()))) {
      return;
    }
    if (isAnswer) {
      loop.link(envelope.from()).ifPresent(SimLink::onBytes);
    }
    var parts = new ArrayList<PeerMessage.Single>(1);
    for (var part : SimNetwork.parts(envelope.message())) {
      parts.addAll(cluster.mutant().received(node, part));
    }
    if (parts.isEmpty()) {
      return;
    }
    var message = parts.size() == 1 ? parts.getFirst() : new PeerMessage.Together(parts);
    cluster.kernel().trace(() -> node.index() + " <- " + envelope.from() + " " + message);
    node.turn(loop, coordinator -> {
      var effects = coordinator.onPeerMessage(origin, message, node.moment());
      if (coordinator.open() > 0) {
        loop.quicken();
      }
      checkLateIsRefused(envelope, effects);
      return effects;
    });
    if (isAnswer && loop.number() == 0 && node.upkeep().open() > 0) {
      node.turn(() -> node.upkeep().onPeerMessage(message, node.moment()));
    }
    for (var part : parts) {
      if (part instanceof PeerMessage.OfTopology it) {
        node.topology().onMessage(it);
      }
    }
  }

  private boolean isOfStranger(SimNetwork.Envelope envelope) {
    var topology = node.ring().topology();
    return topology.isPresent() && !topology.get().hasMember(envelope.sender()) && cluster.mutant().refusesStrangers()
        && !(envelope.message() instanceof PeerMessage.OfTopology);
  }

  private void checkLateIsRefused(SimNetwork.Envelope envelope, List<Effect> effects) {
    long age = node.moment().wallMillis() - envelope.sentWallMillis();
    boolean isLate = age > SimConfig.SKEW_MILLIS && age > Math.max(timeoutMillis(envelope.message()),
        cluster.gossips() || cluster.coordinatorConfig().equals(SimConfig.OUTLASTING)
            ? cluster.coordinatorConfig().maxTimeoutMillis()
            : 0)
        + SimConfig.SKEW_MILLIS;
    if (isLate && SimNetwork.isAsk(envelope.message()) && effects.stream().anyMatch(Effect.Store.class::isInstance)) {
      cluster.violations().report(Invariant.LATE_IS_REFUSED, "after " + age + " ms: " + envelope.message());
    }
  }

  private static long timeoutMillis(PeerMessage message) {
    boolean isOfLedgerWatch = SimNetwork.parts(message).stream().anyMatch(part -> part instanceof PeerMessage.Perform it
        && switch (EpochStep.within(it.step())) {
          case BatchStep.Prepare prepare -> false;
          case BatchStep.Check check -> false;
          default -> EpochStep.within(it.step()) instanceof BatchStep;
        });
    return isOfLedgerWatch ? LEDGER_WATCH_MILLIS : SimConfig.COORDINATOR.timeoutMillis();
  }
}
