package dev.torc.verticles.gossip;

import dev.torc.cluster.membership.Contact;
import dev.torc.cluster.membership.GossipEffect;
import dev.torc.cluster.membership.Gossiper;
import dev.torc.cluster.message.GossipMessage;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.wire.gossip.GossipCodec;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.List;
import java.util.function.Consumer;

/**
 * Performs the effects of the gossiper in their order. An effect that relies on a write to the disk follows only after
 * that write.
 */
final class EffectsInOrder {
  private final Gossiper gossiper;
  private final ViewBuilder publication;
  private final Datagrams datagrams;
  private final StateFetch states;
  private final GossipVerticle.Surroundings around;
  private final GossipLog log;
  private Context context;
  private Consumer<Topology> chosen;

  EffectsInOrder(Gossiper gossiper, ViewBuilder publication, Datagrams datagrams, StateFetch states,
      GossipVerticle.Surroundings around) {
    this.gossiper = gossiper;
    this.publication = publication;
    this.datagrams = datagrams;
    this.states = states;
    this.around = around;
    this.log = new GossipLog(gossiper::members);
  }

  /**
   * @param thread performs all effects, and receives the answers of other nodes
   * @param topologies receives the topology that another node follows
   */
  void begin(Context thread, Consumer<Topology> topologies) {
    context = thread;
    chosen = topologies;
  }

  void perform(List<GossipEffect> effects) {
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
      it.topology().ifPresent(chosen);
    }
    perform(gossiper.onGossip(state, from, SystemClock.now()));
  }

  private void perform(GossipEffect effect) {
    log.write(effect);
    switch (effect) {
      case GossipEffect.SendGossip send ->
        datagrams.send(context.owner(), GossipCodec.encode(send.message(), send.to().format()), send.to());
      case GossipEffect.FetchState fetch -> states.fetch(fetch.from(), state -> context
          .runOnContext(nothing -> onState(state, fetch.from())));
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
