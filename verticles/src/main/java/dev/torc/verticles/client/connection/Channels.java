package dev.torc.verticles.client.connection;

import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.cluster.pubsub.broadcast.Subscribers;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.PubSubCommand.Publish;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.memory.SharedMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clients of this node that listen to channels, over all event loops. Any thread may use it. */
public final class Channels {
  private static final Logger LOG = LoggerFactory.getLogger(Channels.class);
  private static final Bytes EVENT_PREFIX = Bytes.of("__key");

  private final Set<ClientConnection> expelled = ConcurrentHashMap.newKeySet();
  private final Map<Kind, Map<Bytes, Set<ClientConnection>>> listeners = new EnumMap<>(Kind.class);

  private final AtomicLong waitingBytes = new AtomicLong();
  /** The channels and patterns that may get keyspace events. */
  private final AtomicInteger eventNames = new AtomicInteger();

  private record Delivery(ClientConnection to, Kind kind, Bytes name, SharedMessage message) {}

  public Channels() {
    for (var kind : Kind.values()) {
      listeners.put(kind, new ConcurrentHashMap<>());
    }
  }

  void add(Kind kind, Bytes name, ClientConnection client) {
    listeners.get(kind).compute(name, (same, known) -> {
      var clients = known == null ? ConcurrentHashMap.<ClientConnection>newKeySet() : known;
      eventNames.addAndGet(known == null && mayGetEvents(kind, name) ? 1 : 0);
      clients.add(client);
      return clients;
    });
  }

  void remove(Kind kind, Bytes name, ClientConnection client) {
    listeners.get(kind).computeIfPresent(name, (same, clients) -> {
      clients.remove(client);
      eventNames.addAndGet(clients.isEmpty() && mayGetEvents(kind, name) ? -1 : 0);
      return clients.isEmpty() ? null : clients;
    });
  }

  private static boolean mayGetEvents(Kind kind, Bytes name) {
    var known = kind == Kind.PATTERN ? new Glob(name).literalPrefix() : name;
    int length = Math.min(known.size(), EVENT_PREFIX.size());
    return kind != Kind.SHARD && (kind == Kind.PATTERN || length == EVENT_PREFIX.size())
        && Arrays.equals(known.array(), 0, length, EVENT_PREFIX.array(), 0, length);
  }

  /** The {@link Message.Kind kinds of messages} that the command asks for. */
  public static int kindsOf(PubSubCommand.Subscribe command) {
    return command.names().stream().mapToInt(name -> kindsOf(command.kind(), name)).reduce(0, (all, its) -> all | its);
  }

  private static int kindsOf(Kind kind, Bytes name) {
    return kindsOf(kind) | (mayGetEvents(kind, name) ? Message.Kind.EVENT.bit() : 0);
  }

  public static int kindsOf(Kind kind) {
    return (kind == Kind.SHARD ? Message.Kind.SHARD : Message.Kind.CHANNEL).bit();
  }

  /** The kinds of messages for which a client listens. */
  public int kinds() {
    int kinds = mayGetEvents() ? Message.Kind.EVENT.bit() : 0;
    for (var kind : Kind.values()) {
      kinds |= count(kind) > 0 ? kindsOf(kind) : 0;
    }
    return kinds;
  }

  public boolean mayGetEvents() {
    return eventNames.get() > 0;
  }

  /**
   * Finds the clients that get these messages, once for each of their channels and patterns that match. Parcels that
   * one thread delivers reach each client in their order.
   */
  public Subscribers.Parcel address(List<Publish> messages, Predicate<ClientConnection> isLeftOut) {
    var deliveries = new ArrayList<Delivery>();
    long bytes = 0;
    for (var publish : messages) {
      addListeners(publish, deliveries);
      bytes += publish.message().size();
    }
    deliveries.removeIf(delivery -> isLeftOut.test(delivery.to) || lags(delivery.to));
    deliveries.forEach(delivery -> delivery.message.retain());
    return deliveries.isEmpty() ? Subscribers.Parcel.EMPTY : new Addressed(deliveries, bytes);
  }

  private void addListeners(Publish publish, List<Delivery> deliveries) {
    var channel = RespValue.bulk(publish.channel());
    var message = RespValue.bulk(publish.message());
    if (listeners.get(publish.kind()).get(publish.channel()) instanceof Set<ClientConnection> clients) {
      var plain = share(push(publish.kind(), "message", channel, message));
      clients.forEach(client -> deliveries.add(new Delivery(client, publish.kind(), publish.channel(), plain)));
    }
    if (publish.kind() == Kind.CHANNEL) {
      var matchers = new HashMap<ClientConnection, GlobMatcher>();
      listeners.get(Kind.PATTERN).forEach((pattern, clients) -> {
        if (matches(new Glob(pattern), publish.channel(), clients, matchers)) {
          var matched = share(push(Kind.PATTERN, "message", RespValue.bulk(pattern), channel, message));
          clients.forEach(client -> deliveries.add(new Delivery(client, Kind.PATTERN, pattern, matched)));
        }
      });
    }
  }

  private final class Addressed implements Subscribers.Parcel {
    private final List<Delivery> deliveries;
    private final long bytes;

    private Addressed(List<Delivery> deliveries, long bytes) {
      this.deliveries = deliveries;
      this.bytes = bytes;
    }

    @Override
    public int receivers() {
      return deliveries.size();
    }

    @Override
    public void deliver() {
      var byLoop = new LinkedHashMap<ClientLoop, List<Delivery>>();
      for (var delivery : deliveries) {
        if (!expelled.isEmpty() && expelled.contains(delivery.to)) {
          delivery.message.release();
        } else {
          byLoop.computeIfAbsent(delivery.to.loop(), loop -> new ArrayList<>()).add(delivery);
        }
      }
      byLoop.forEach((loop, its) -> loop.deliver(bytes, its.size(),
          () -> its.forEach(it -> it.to.messages().deliver(it.kind, it.name, it.message))));
    }

    @Override
    public void drop() {
      deliveries.forEach(delivery -> delivery.message.release());
    }

    @Override
    public void disconnect() {
      deliveries.forEach(it -> expel(it.to, "a message has come too late for its place in the order of commits"));
      drop();
    }
  }

  /** The clients that listen for one of these kinds of messages. */
  Stream<ClientConnection> clients(int kinds) {
    return Stream.of(Kind.values()).flatMap(kind -> listeners.get(kind).entrySet().stream()
        .filter(name -> (kinds & kindsOf(kind, name.getKey())) != 0).flatMap(name -> name.getValue().stream()));
  }

  /**
   * Matches a pattern with the steps of one of its listeners. A listener whose steps are used up would miss messages,
   * so it is disconnected. The publisher gets no error, because the patterns are not its own.
   */
  private boolean matches(Glob pattern, Bytes channel, Set<ClientConnection> clients,
      Map<ClientConnection, GlobMatcher> matchers) {
    for (var client : clients) {
      if (expelled.contains(client)) {
        continue;
      }
      var matcher = matchers.computeIfAbsent(client, same -> new GlobMatcher().examining(channel));
      boolean matches = matcher.matches(pattern, channel);
      if (!matcher.isExhausted()) {
        return matches;
      }
      expel(client, "matching its patterns with a channel of " + channel.size() + " bytes takes too many steps");
    }
    return false;
  }

  /** A listener whose event loop takes no further message would miss one, so it is disconnected. */
  private boolean lags(ClientConnection client) {
    if (client.loop().lags()) {
      expel(client, "its event loop is behind with messages of more than twice client.input-limit");
    }
    return !expelled.isEmpty() && expelled.contains(client);
  }

  private void expel(ClientConnection client, String reason) {
    if (expel(client)) {
      LOG.info("closing {}: {}", client.session().address, reason);
    }
  }

  /**
   * The client's event loop may be busy, so the client gets no message until that loop has closed it. Returns false if
   * that is under way already.
   */
  boolean expel(ClientConnection client) {
    boolean isFirst = expelled.add(client);
    if (isFirst) {
      client.loop().run(() -> {
        client.dropListener();
        expelled.remove(client);
      });
    }
    return isFirst;
  }

  static RespValue push(Kind kind, String event, RespValue... items) {
    return new RespValue.Push(Stream.concat(Stream.of(RespValue.bulk(kind.word(event))), Stream.of(items)).toList());
  }

  /** A message that counts in {@link #waitingBytes}. */
  SharedMessage share(RespValue message) {
    return new SharedMessage(message, waitingBytes);
  }

  /** The memory of the messages that some listener of this node has not got yet. */
  public long waitingBytes() {
    return waitingBytes.get();
  }

  /** The number of names with a listener. */
  public int count(Kind kind) {
    return listeners.get(kind).size();
  }

  public List<Bytes> names(Kind kind) {
    return List.copyOf(listeners.get(kind).keySet());
  }

  public int listeners(Kind kind, Bytes name) {
    return listeners.get(kind).getOrDefault(name, Set.of()).size();
  }
}
