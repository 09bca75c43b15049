package dev.torc.verticles.gossip;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.gossip.Contact;
import dev.torc.cluster.membership.gossip.GossipEffect;
import dev.torc.cluster.membership.gossip.Gossiper;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.admission.KeyKeeping;
import dev.torc.verticles.config.TlsSettings;
import dev.torc.verticles.time.NodeClock;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gossip over UDP. It runs on a worker thread, because what the members agree on must be on the disk before the next
 * packet is sent. Ticks run there too, so that a tick and a packet are never handled at the same time.
 */
public final class GossipVerticle extends VerticleBase {
  private static final long TICK_MILLIS = 100;

  /**
   * @param keeping writes what the next start needs
   * @param saved what the last run kept of the topology
   * @param foundsAlone whether this node would found a cluster of its own on an empty disk
   * @param onRefused receives the reason if this node cannot become a member, and the known members; {@code onOutlived}
   *   receives the generation of a later life of this node, if peers know one; {@code onRemoved} is called if this node
   *   is no member any more; {@code onCurrent} is called when clients may be served
   */
  public record Surroundings(String bind, int port, TlsSettings tls, Strangers strangers, int replicas,
      DefaultLevels levels, boolean foundsAlone, Supplier<NodeLoad> load, Function<Moment, Fitness> fitness,
      Keeping keeping,
      Topologies.Saved saved,
      BiConsumer<String, List<Member>> onRefused, BiConsumer<Long, List<Member>> onOutlived, Runnable onRemoved,
      Runnable onCurrent) {}

  private final Gossiper gossiper;
  private final SharedView shared;
  private final DatagramSocket socket;
  private final Datagrams datagrams;
  private final Surroundings around;
  private final ViewBuilder publication;
  private final StateFetch states;
  private final Topologies topologies;
  private final GossipLog log;
  private long nextLoadMillis;

  /** @param keys for the key of {@code shared} */
  public GossipVerticle(Gossiper gossiper, SharedView shared, DatagramSocket socket, StateFetch states, KeyKeeping keys,
      Surroundings around) {
    this.gossiper = gossiper;
    this.shared = shared;
    this.socket = socket;
    this.datagrams = new Datagrams(socket, around.tls(), shared.key(), around.strangers());
    this.around = around;
    this.publication = new ViewBuilder(gossiper, shared, around.replicas(), around.keeping(), keys,
        around.saved().topology().isPresent());
    this.states = states;
    this.topologies = new Topologies(gossiper, publication, around.keeping(), around.saved(), this::perform,
        shared::post, around.onRemoved(), around.onCurrent());
    this.log = new GossipLog(topologies::name);
  }

  @Override
  public Future<?> start() {
    shared.receive(context, this::onChange, entries -> perform(gossiper.onPolicies(entries, SystemClock.now())),
        topologies);
    socket.handler(packet -> context.runOnContext(nothing -> onPacket(packet)));
    return socket.listen(around.port(), around.bind()).onSuccess(listening -> context.runOnContext(nothing -> {
      onTick();
      vertx.setPeriodic(TICK_MILLIS, timer -> onTick());
    }));
  }

  @Override
  public Future<?> stop() {
    return socket.close();
  }

  /** Informs the other members whether this node serves clients. Completes when this node's own view shows it. */
  public Future<Void> announce(Member.Service service) {
    var announced = Promise.<Void>promise();
    context.runOnContext(nothing -> {
      try {
        perform(gossiper.onService(service, SystemClock.now()));
      } finally {
        announced.complete();
      }
    });
    return announced.future();
  }

  /** Lets a node that was held take part. */
  public void release() {
    context.runOnContext(nothing -> {
      gossiper.release(SystemClock.now());
      publication.publish();
    });
  }

  private void onTick() {
    var now = SystemClock.now();
    if (now.steadyMillis() - nextLoadMillis >= 0) {
      nextLoadMillis = now.steadyMillis() + 2000;
      gossiper.onLoad(around.load().get());
    }
    perform(gossiper.onTick(now));
    NodeClock.of(vertx).follow(gossiper.time());
    perform(gossiper.onFitness(around.fitness().apply(now), now));
    publication.reviewKey();
    perform(gossiper.onAccess(access(), now));
    topologies.onTick(now);
    publication.onTick(now);
  }

  private MemberAccess access() {
    return new MemberAccess(shared.key().state(),
        around.tls().certificates().map(it -> it.expiry().getEpochSecond()).orElse(0L),
        publication.isCutOff(around.levels().read().isLocal() && around.levels().write().isLocal()),
        around.foundsAlone(), shared.current().policies().configuredDigest(), around.levels().text());
  }

  private void onPacket(DatagramPacket packet) {
    if (Cable.of(vertx).isPulled()) {
      return;
    }
    try {
      var datagram = datagrams.read(vertx, packet);
      var message = GossipCodec.decode(datagram);
      if (GossipCodec.isTooOld(datagram, message)) {
        datagrams.onTooOld(packet, message);
        return;
      }
      var from = new Contact(packet.sender().host(), packet.sender().port(), GossipCodec.format(datagram));
      perform(gossiper.onGossip(message, from, SystemClock.now()));
    } catch (MalformedException garbage) {
      datagrams.onIgnored(packet, garbage);
    }
  }

  private boolean onChange(PolicyChange change) {
    var effects = gossiper.onPolicy(change.prefix(), change.policy(), SystemClock.now());
    perform(effects);
    return !effects.isEmpty();
  }

  /** Keeps the order. An effect that relies on a write to the disk follows only after that write. */
  private void perform(List<GossipEffect> effects) {
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof GossipEffect.MembersChanged changed
          && !publication.onMembers(changed.members())) {
        perform(gossiper.onUnsaved(effects.subList(i + 1, effects.size())));
        return;
      }
      perform(effects.get(i));
    }
  }

  /** The topology comes first, because it says whose entries are taken. */
  private void onState(GossipMessage state, Contact from) {
    if (state instanceof GossipMessage.State it && !gossiper.isForeign(it)) {
      it.topology().map(TopologyMessage.Chosen::new)
          .ifPresent(chosen -> topologies.onMessage(gossiper.self().id(), chosen));
    }
    perform(gossiper.onGossip(state, from, SystemClock.now()));
  }

  private void perform(GossipEffect effect) {
    log.write(effect);
    switch (effect) {
      case GossipEffect.SendGossip send ->
        datagrams.send(vertx, GossipCodec.encode(send.message(), send.to().format()), send.to());
      case GossipEffect.FetchState fetch ->
        states.fetch(fetch.from(), state -> context.runOnContext(nothing -> onState(state, fetch.from())));
      case GossipEffect.MembersChanged kept -> {
      }
      case GossipEffect.PoliciesChanged changed -> publication.onPolicies(changed.policies());
      case GossipEffect.RingChanged changed -> publication.onRing(changed.members());
      case GossipEffect.PeerUp up -> publication.publish();
      case GossipEffect.PeerUnreached silent -> publication.publish();
      case GossipEffect.PeerDown down -> publication.publish();
      case GossipEffect.FitnessChanged changed -> publication.publish();
      case GossipEffect.Formed formed -> publication.publish();
      case GossipEffect.ClockJudged judged -> publication.onClock(judged.isTrusted());
      case GossipEffect.Refused refused -> around.onRefused().accept(refused.reason(), gossiper.members());
      case GossipEffect.Outlived outlived -> around.onOutlived().accept(outlived.generation(), gossiper.members());
      case GossipEffect.NewcomerRefused refused -> {
      }
    }
  }
}
