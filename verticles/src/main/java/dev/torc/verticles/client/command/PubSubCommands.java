package dev.torc.verticles.client.command;

import dev.torc.cluster.message.PeerMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.Census;
import dev.torc.verticles.client.connection.Channels;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.connection.KeyspaceScope;
import dev.torc.verticles.client.connection.Polls;
import dev.torc.verticles.gossip.SharedView;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Messages between clients. The node of the publisher sends each message to all other nodes that are up. A node that
 * cannot be reached misses it.
 *
 * <p>
 * PUBSUB counts the listeners of all nodes, because a client with one address expects all of them there. On the port
 * for cluster clients it counts those of this node, because a cluster client asks each node and adds up.
 */
public final class PubSubCommands {
  private static final Glob ANY = Glob.of("*");

  private final Vertx vertx;
  private final Channels channels;
  private final Census census;
  private final Polls polls;
  private final SharedView shared;

  public PubSubCommands(Vertx vertx, ClientRegistry clients, SharedView shared) {
    this.vertx = vertx;
    this.channels = clients.channels();
    this.census = clients.census();
    this.polls = clients.polls();
    this.shared = shared;
  }

  public void run(PubSubCommand command, ClientConnection connection, Consumer<RespValue> reply) {
    switch (command) {
      case PubSubCommand.Subscribe subscribe -> reply.accept(connection.listen(subscribe.kind(), subscribe.names()));
      case PubSubCommand.Unsubscribe unsubscribe ->
        reply.accept(connection.ignore(unsubscribe.kind(), unsubscribe.names()));
      case PubSubCommand.Publish publish -> reply.accept(publish(publish));
      case PubSubCommand.Names names ->
        names(new Census.Question(names.kind(), names.pattern().orElse(ANY), List.of()), connection, reply);
      case PubSubCommand.Listeners asked when asked.channels().isEmpty() -> reply.accept(RespValue.EMPTY_ARRAY);
      case PubSubCommand.Listeners asked ->
        count(new Census.Question(asked.kind(), ANY, asked.channels()), connection,
            listeners -> reply.accept(counts(asked.channels(), listeners)));
      case PubSubCommand.Patterns patterns ->
        count(new Census.Question(Kind.PATTERN, ANY, List.of()), connection,
            listeners -> reply.accept(RespValue.integer(listeners.size())));
    }
  }

  /** Returns the number of receivers at this node, as a node of Redis Cluster does. */
  private RespValue publish(PubSubCommand.Publish publish) {
    shared.postToAll(new PeerMessage.Notice(
        publish.kind() == Kind.SHARD ? PeerMessage.Subject.SHARD : PeerMessage.Subject.CHANNEL, publish.channel(),
        publish.message()));
    return RespValue.integer(channels.deliver(publish));
  }

  private void names(Census.Question question, ClientConnection connection, Consumer<RespValue> reply) {
    if (census.isAnswerable(question)) {
      count(question, connection,
          listeners -> reply.accept(RespValue.array(listeners.keySet().stream().map(RespValue::bulk).toList())));
    } else {
      reply.accept(GlobMatcher.error());
    }
  }

  private void count(Census.Question question, ClientConnection connection, Consumer<Map<Bytes, Long>> result) {
    if (connection.session().scope() == KeyspaceScope.NODE) {
      result.accept(census.here(question));
      return;
    }
    var here = census.here(question);
    polls.ask(PeerMessage.Subject.CENSUS, Census.encoded(question), shared, vertx,
        answers -> result.accept(Census.sum(here, answers)));
  }

  private static RespValue counts(List<Bytes> channels, Map<Bytes, Long> listeners) {
    var counts = new ArrayList<RespValue>();
    for (var channel : channels) {
      counts.add(RespValue.bulk(channel));
      counts.add(RespValue.integer(listeners.getOrDefault(channel, 0L)));
    }
    return RespValue.array(counts);
  }
}
