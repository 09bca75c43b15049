package dev.torc.verticles.client.command;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.sentinel.MasterChoice;
import dev.torc.cluster.membership.sentinel.Masters;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.reply.LocalEnd;
import dev.torc.verticles.client.reply.SentinelReplies;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.time.SystemClock;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Masters} of this node, for all its event loops. It performs their effects. */
public final class NodeSentinel implements Masters.Effects {
  public static final long TICK_MILLIS = 100;

  private static final Logger LOG = LoggerFactory.getLogger(NodeSentinel.class);

  private final SharedView shared;
  private final ClientRegistry clients;
  private final Masters masters;
  /** The peers in this data centre that had a link at the last tick. */
  private List<Member> linked = List.of();

  public NodeSentinel(SharedView shared, ClientRegistry clients, List<String> names) {
    this.shared = shared;
    this.clients = clients;
    this.masters = new Masters(shared.current().self().id(), names.stream().map(Bytes::of).toList(),
        new SplittableRandom(), this);
    clients.onIsolation(masters.isIsolated());
  }

  public synchronized <T> T ask(Function<Masters, T> use) {
    return use.apply(masters);
  }

  public synchronized void onAsked(Bytes user, Bytes name) {
    masters.onAsked(user, name);
  }

  public synchronized MasterChoice masterOf(Bytes name) {
    return masters.masterOf(name, SystemClock.now());
  }

  public synchronized void onGossip(Bytes gossip) {
    masters.onGossip(gossip);
  }

  /** Each data centre has its own masters. */
  public synchronized void onTick(Predicate<NodeId> isLinked) {
    var view = shared.current();
    var self = view.self();
    var near = view.members().stream().filter(it -> it.isInRing() && it.dataCenter().equals(self.dataCenter()))
        .toList();
    linked = near.stream().filter(it -> isLinked.test(it.id())).toList();
    long reached = view.members().stream().map(Member::id).filter(isLinked).count();
    var serving = new HashSet<>(view.serving());
    var fit = Stream.concat(linked.stream(), view.hasLeft() ? Stream.empty() : Stream.of(self)).map(Member::id)
        .filter(serving::contains).toList();
    masters
        .onTick(
            new Masters.Outlook(linked.stream().map(Member::id).toList(), fit,
                view.isFormed() && !self.access().isCutOff()
                    && (2 * (reached + 1) >= view.ring().members().size()
                        || (near.size() > 1 && 2 * (linked.size() + 1) > near.size()))),
            SystemClock.now());
  }

  @Override
  public void send(NodeId to, Bytes gossip) {
    shared.post(to, new PeerMessage.Notice(PeerMessage.Subject.MASTERS, Bytes.EMPTY, gossip));
  }

  /** node-redis listens only to the first event, and most others only to the second. */
  @Override
  public void onSwitch(Bytes name, NodeId from, NodeId to) {
    var view = shared.current();
    LOG.info("the Sentinel name {} moves from {} to {}", QuotedWord.of(name), view.name(from), view.name(to));
    for (boolean isSecure : List.of(false, true)) {
      var replies = new SentinelReplies(view, new LocalEnd(view.self().host(), isSecure));
      var old = name.text() + " " + String.join(" ", replies.address(from));
      var channels = clients.sentinelChannels(isSecure);
      channels.address(List.of(event("+sdown", "master " + old)), client -> false).deliver();
      channels.address(List.of(event("+switch-master", old + " " + String.join(" ", replies.address(to)))),
          client -> hasEnded(from) && failsOnSwitch(client)).deliver();
    }
  }

  private static PubSubCommand.Publish event(String channel, String text) {
    return new PubSubCommand.Publish(PubSubCommand.Kind.CHANNEL, Bytes.of(channel), Bytes.of(text));
  }

  /** Its link has ended before gossip misses it. So the connections of its clients have ended too. */
  private boolean hasEnded(NodeId node) {
    var view = shared.current();
    return !node.equals(view.self().id()) && view.isAlive(node)
        && linked.stream().map(Member::id).noneMatch(node::equals);
  }

  /**
   * ioredis asks for the master again after a lost connection. If it gets +switch-master while it asks, it ends and
   * never connects again.
   */
  private static boolean failsOnSwitch(ClientConnection client) {
    return client.session().isIoredis();
  }

  /** A node that stops ends its connections later, when load balancers have noticed it. */
  @Override
  public void onDeposed() {
    if (shared.current().self().service() == Member.Service.SERVING) {
      LOG.info("this node is no Sentinel master any more, and ends the connections of its client port");
      clients.all().stream().filter(it -> !it.isSentinel() && !it.isClusterClient()).forEach(ClientConnection::dismiss);
    }
  }

  @Override
  public void onIsolation(boolean isIsolated) {
    if (isIsolated) {
      LOG.info("this node refuses Sentinel clients while it reaches less than half of the members");
    }
    clients.onIsolation(isIsolated);
  }
}
