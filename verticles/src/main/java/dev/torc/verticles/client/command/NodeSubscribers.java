package dev.torc.verticles.client.command;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.pubsub.broadcast.Announcement;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.cluster.pubsub.broadcast.Subscribers;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the connections of this node for each kind of message. Any thread may use it. */
final class NodeSubscribers implements Subscribers {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSubscribers.class);
  private static final int MAX_EXPIRED = 50_000;

  /** A message that one connection has got already. */
  private static final Parcel TAKEN = new Parcel() {
    @Override
    public int receivers() {
      return 1;
    }

    @Override
    public void deliver() {}
  };

  private final SharedView shared;
  private final ClientRegistry clients;
  private final Queue<Expired> expired = new LinkedBlockingQueue<>(MAX_EXPIRED);

  NodeSubscribers(SharedView shared, ClientRegistry clients) {
    this.shared = shared;
    this.clients = clients;
  }

  /** The kinds of messages for which a connection listens. */
  int kinds() {
    return clients.channels().kinds() | (clients.monitors().ofCluster().isEmpty() ? 0 : Message.Kind.COMMAND.bit())
        | (clients.redirects().named().isEmpty() ? 0 : Message.Kind.INVALIDATION.bit());
  }

  /**
   * Called each second. Monitors learn whose commands they lack. A node that is silent passes on no invalidations, so
   * their receivers drop everything until it is back or down.
   */
  void onSecond(ClusterView view) {
    var silent = view.others().stream().filter(node -> !view.isAlive(node)).toList();
    clients.monitors().onUnreachable(silent.stream().map(view::name).toList());
    silent.stream().filter(node -> view.standing(node) != ClusterView.Standing.DOWN)
        .forEach(clients.redirects()::onSilent);
  }

  /** The keys whose expiry needs no event from the own store, with the times of their events. */
  Queue<Expired> expired() {
    return expired;
  }

  @Override
  public Parcel address(Message message, boolean isOwn) {
    return switch (message.kind()) {
      case CHANNEL -> published(PubSubCommand.Kind.CHANNEL, message);
      case SHARD -> published(PubSubCommand.Kind.SHARD, message);
      case EVENT -> event(message, isOwn);
      case COMMAND -> {
        if (!isOwn) {
          clients.monitors().show(message);
        }
        yield Parcel.EMPTY;
      }
      case INVALIDATION -> clients.redirects().onSent(message) ? TAKEN : Parcel.EMPTY;
    };
  }

  private Parcel published(PubSubCommand.Kind kind, Message message) {
    return clients.channels().address(List.of(new PubSubCommand.Publish(kind, message.name(), message.text())),
        client -> false);
  }

  /** A cluster client subscribes at each node, so it gets only the events of the slots that are announced here. */
  private Parcel event(Message message, boolean isOwn) {
    var event = KeyEvent.decode(message.text());
    if (!isOwn && event.kind().equals(KeyEvent.Kind.EXPIRED)) {
      expired.offer(new Expired(event.key(),
          message.name().size() == Long.BYTES ? BigEndian.read(message.name()) : Long.MAX_VALUE));
    }
    var view = shared.current();
    var classes = view.policies().events();
    if (!clients.channels().mayGetEvents() || !classes.sends(event.kind().letter())) {
      return Parcel.EMPTY;
    }
    var name = Bytes.of(event.kind().word());
    var messages = new ArrayList<PubSubCommand.Publish>(2);
    if (classes.namesKeys()) {
      messages.add(publish("__keyspace@" + event.key().database() + "__:", event.key().bytes(), name));
    }
    if (classes.namesEvents()) {
      messages.add(publish("__keyevent@" + event.key().database() + "__:", name, event.key().bytes()));
    }
    boolean isOwner = message.owner().or(() -> owner(event)).equals(Optional.of(view.self().id()));
    return clients.channels().address(messages, client -> client.isClusterClient() && !isOwner);
  }

  /** The nodes may differ about a slot. So the origin of an event decides, and exactly one node sends it. */
  Announcement withOwners(Announcement announcement) {
    if (!announcement.has(Message.Kind.EVENT)) {
      return announcement;
    }
    var messages = new ArrayList<>(announcement.messages());
    messages.replaceAll(it -> it.kind() == Message.Kind.EVENT
        ? new Message(it.kind(), it.name(), it.text(), owner(KeyEvent.decode(it.text())))
        : it);
    return new Announcement(messages, announcement.links(), announcement.isFinal());
  }

  private Optional<NodeId> owner(KeyEvent event) {
    var slots = shared.current().slots();
    return slots.entries().isEmpty() ? Optional.empty() : Optional.of(slots.node(event.key().slot()));
  }

  private static PubSubCommand.Publish publish(String prefix, Bytes name, Bytes message) {
    var channel = new ByteWriter(prefix.length() + name.size()).raw(Bytes.of(prefix).array(), 0, prefix.length())
        .raw(name.array(), 0, name.size());
    return new PubSubCommand.Publish(PubSubCommand.Kind.CHANNEL, channel.finish(), message);
  }

  @Override
  public void disconnect(int kinds, String reason) {
    long closed = clients.disconnectSubscribers(kinds);
    if (closed > 0) {
      LOG.warn("closing {} subscribers, which may have missed a message: {}", closed, reason);
    }
  }
}
