package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.PubSubCommand.Publish;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.memory.SharedMessage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clients of this node that listen to channels, over all event loops. Any thread may use it. */
public final class Channels {
  private static final Logger LOG = LoggerFactory.getLogger(Channels.class);

  private final Set<ClientConnection> expelled = ConcurrentHashMap.newKeySet();
  private final Map<Kind, Map<Bytes, Set<ClientConnection>>> listeners = new EnumMap<>(Kind.class);

  private final AtomicLong waitingBytes = new AtomicLong();

  private record Delivery(ClientConnection to, Kind kind, Bytes name, SharedMessage message) {}

  public Channels() {
    for (var kind : Kind.values()) {
      listeners.put(kind, new ConcurrentHashMap<>());
    }
  }

  void add(Kind kind, Bytes name, ClientConnection client) {
    listeners.get(kind).compute(name, (same, known) -> {
      var clients = known == null ? ConcurrentHashMap.<ClientConnection>newKeySet() : known;
      clients.add(client);
      return clients;
    });
  }

  void remove(Kind kind, Bytes name, ClientConnection client) {
    listeners.get(kind).computeIfPresent(name, (same, clients) -> {
      clients.remove(client);
      return clients.isEmpty() ? null : clients;
    });
  }

  /**
   * Passes a message to the clients of this node. Messages that one thread passes reach each client in their order.
   *
   * @return the number of deliveries; a client gets the message once for each of its channels and patterns that match
   */
  public int deliver(Publish publish) {
    return deliver(publish, client -> false);
  }

  /** As {@link #deliver(Publish)}, without some of the listeners. */
  public int deliver(Publish publish, Predicate<ClientConnection> isLeftOut) {
    var channel = RespValue.bulk(publish.channel());
    var message = RespValue.bulk(publish.message());
    var deliveries = new ArrayList<Delivery>();
    var plain = new SharedMessage(push(publish.kind(), "message", channel, message), waitingBytes);
    listeners.get(publish.kind()).getOrDefault(publish.channel(), Set.of())
        .forEach(client -> deliveries.add(new Delivery(client, publish.kind(), publish.channel(), plain)));
    if (publish.kind() == Kind.CHANNEL) {
      var matchers = new HashMap<ClientConnection, GlobMatcher>();
      listeners.get(Kind.PATTERN).forEach((pattern, clients) -> {
        if (matches(new Glob(pattern), publish.channel(), clients, matchers)) {
          var matched = new SharedMessage(push(Kind.PATTERN, "message", RespValue.bulk(pattern), channel, message),
              waitingBytes);
          clients.forEach(client -> deliveries.add(new Delivery(client, Kind.PATTERN, pattern, matched)));
        }
      });
    }
    deliveries.removeIf(delivery -> isLeftOut.test(delivery.to) || lags(delivery.to));
    deliveries.forEach(delivery -> delivery.message.retain());
    var byLoop = new LinkedHashMap<ClientLoop, List<Delivery>>();
    deliveries.forEach(delivery -> byLoop.computeIfAbsent(delivery.to.loop(), loop -> new ArrayList<>())
        .add(delivery));
    byLoop.forEach((loop, its) -> loop.deliver(publish.message().size(), its.size(),
        () -> its.forEach(it -> it.to.messages().deliver(it.kind, it.name, it.message))));
    return deliveries.size();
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

  /** The client's event loop may be busy, so the client gets no message until that loop has closed it. */
  private void expel(ClientConnection client, String reason) {
    if (expelled.add(client)) {
      client.loop().run(() -> {
        LOG.info("closing {}: {}", client.session().address, reason);
        client.drop();
        expelled.remove(client);
      });
    }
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
