package dev.torc.verticles.client.command;

import dev.torc.cluster.message.PeerMessage;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.Census;
import dev.torc.verticles.client.connection.Channels;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.LoopBacklog;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Messages between clients. The node of the publisher sends each message to all other nodes that are up. A node that
 * cannot be reached misses it.
 *
 * <p>
 * PUBSUB counts the listeners of all nodes, because a client with one address expects all of them there. On the port
 * for cluster clients it counts those of this node, because a cluster client asks each node and adds up. SPUBLISH
 * counts those of all nodes on both ports, because in Redis all listeners of a shard channel are at one node.
 */
public final class PubSubCommands {

  private final Vertx vertx;
  private final Channels channels;
  private final Census census;
  private final SharedView shared;
  private final LoopBacklog published;

  public PubSubCommands(Vertx vertx, ClientRegistry clients, SharedView shared, LoopBacklog published) {
    this.published = published;
    this.vertx = vertx;
    this.channels = clients.channels();
    this.census = clients.census();
    this.shared = shared;
  }

  public void run(PubSubCommand command, ClientConnection connection, Consumer<RespValue> reply) {
    switch (command) {
      case PubSubCommand.Subscribe subscribe ->
        reply.accept(connection.messages().listen(subscribe.kind(), subscribe.names()));
      case PubSubCommand.Unsubscribe unsubscribe ->
        reply.accept(connection.messages().ignore(unsubscribe.kind(), unsubscribe.names()));
      case PubSubCommand.Publish publish when publish.kind() == Kind.SHARD -> {
        // The count comes first, because a client may stop listening when it gets the message.
        var receivers = census.reply(publish, Optional.of(shared));
        publish(publish);
        answer(receivers, count -> whenLoopsKeepUp(count, reply));
      }
      case PubSubCommand.Publish publish -> whenLoopsKeepUp(publish(publish), reply);
      default ->
        answer(census.reply(command, connection.isClusterClient() ? Optional.empty() : Optional.of(shared)), reply);
    }
  }

  /** The message of a script has no reply. So it opens no poll and no timer, which no budget would count. */
  public void publishForScript(PubSubCommand.Publish publish) {
    publish(publish);
  }

  /** Returns the number of receivers at this node, as a node of Redis Cluster does. */
  private RespValue publish(PubSubCommand.Publish publish) {
    shared.postToAll(new PeerMessage.Notice(
        publish.kind() == Kind.SHARD ? PeerMessage.Subject.SHARD : PeerMessage.Subject.CHANNEL, publish.channel(),
        publish.message()));
    return RespValue.integer(channels.deliver(publish));
  }

  /** A command holds its memory until its reply. So publishers slow down while other event loops are behind. */
  private void whenLoopsKeepUp(RespValue count, Consumer<RespValue> reply) {
    if (published.isBehind()) {
      var again = Scopes.<Long>nextStep(timer -> whenLoopsKeepUp(count, reply));
      vertx.setTimer(1, again::accept);
    } else {
      reply.accept(count);
    }
  }

  private void answer(CompletableFuture<RespValue> counted, Consumer<RespValue> reply) {
    var back = Scopes.backOn(vertx.getOrCreateContext());
    var unused = counted.whenComplete((count, fault) -> back.execute(() -> reply.accept(counted.join())));
  }
}
