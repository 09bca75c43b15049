package dev.torc.verticles.client.command;

import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.pubsub.broadcast.Announcement;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.Census;
import dev.torc.verticles.client.connection.Channels;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.loop.LoopBacklog;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Messages between clients. PUBLISH is answered when all nodes with subscribers have the message.
 *
 * <p>
 * PUBSUB counts the listeners of all nodes, because a client with one address expects all of them there. On the port
 * for cluster clients it counts those of this node, because a cluster client asks each node and adds up.
 */
public final class PubSubCommands {
  private static final RespValue NO_MAJORITY = ErrorCode.NOREPLICAS
      .error("this node reaches no majority of the members, whose subscribers would miss the message");
  private static final RespValue UNCERTAIN = ErrorCode.UNCERTAIN
      .error("no majority of the members has confirmed the message; some subscribers may lack it");

  private final Context context;
  private final Census census;
  private final BroadcastShell broadcast;
  private final Requirements requirements;
  private final LoopBacklog published;

  public PubSubCommands(NodeState node, Context context) {
    this.context = context;
    this.census = node.clients().census();
    this.broadcast = node.notifications().broadcast();
    this.requirements = node.requirements();
    this.published = node.memory().published();
  }

  /** As {@link CommandHandler#mayListen}. */
  public boolean mayListen(Command command, ClientConnection connection, Runnable later) {
    if (command instanceof PubSubCommand.Unsubscribe || command instanceof ConnectionCommand.Reset) {
      return broadcast.hasDelivered(later);
    }
    int kinds = switch (command) {
      case PubSubCommand.Subscribe subscribe -> Channels.kindsOf(subscribe);
      case ConnectionCommand.Monitor _ when !connection.isClusterClient() -> Message.Kind.COMMAND.bit();
      default -> 0;
    };
    return kinds == 0 || connection.isSentinel() || broadcast.listens(kinds, later);
  }

  public void run(PubSubCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case PubSubCommand.Subscribe subscribe ->
        reply.accept(connection.messages().listen(subscribe.kind(), subscribe.names()));
      case PubSubCommand.Unsubscribe unsubscribe ->
        reply.accept(connection.messages().ignore(unsubscribe.kind(), unsubscribe.names()));
      case PubSubCommand.Publish publish when publish.kind() == PubSubCommand.Kind.SHARD
          && !broadcast.hasEnvelopes() -> {
        // The count comes first, because a client may stop listening when it gets the message.
        var receivers = census.reply(publish, broadcast::askListeners);
        broadcast.send(Message.of(publish));
        when(receivers, count -> whenLoopsKeepUp(count, reply));
      }
      case PubSubCommand.Publish publish -> publish(List.of(publish), connection, by, List::getFirst, reply);
      default -> when(
          census.reply(command, connection.isClusterClient() ? Census.Others.NONE : broadcast::askListeners), reply);
    }
  }

  /**
   * Sends the messages together. Only a connection or a cluster that names a level publishes without a majority.
   *
   * @param combined makes one reply of their counts
   */
  public void publish(List<PubSubCommand.Publish> messages, ClientConnection connection, ConnectionTerms by,
      Function<List<RespValue>, RespValue> combined, Consumer<RespValue> reply) {
    var requirement = requirements.of(Bytes.EMPTY, by.levels());
    boolean needsMajority = requirement.isAuto() || Level.STRONG.equals(requirement.write().level());
    if (needsMajority && !broadcast.reachesMajority()) {
      reply.accept(NO_MAJORITY);
      return;
    }
    var sent = new ArrayList<Message>(messages.size());
    messages.forEach(publish -> sent.add(Message.of(publish)));
    when(broadcast.announce(new Announcement(sent, List.of(), !needsMajority)), reception -> {
      var counts = new ArrayList<RespValue>(messages.size());
      for (int i = 0; i < messages.size(); i++) {
        counts.add(OutcomeReplies.receivers(messages.get(i), reception, i, connection.isClusterClient()));
      }
      whenLoopsKeepUp(needsMajority && !reception.isCertain() ? UNCERTAIN : combined.apply(counts), reply);
    });
  }

  /** A command holds its memory until its reply. So publishers slow down while other event loops are behind. */
  private void whenLoopsKeepUp(RespValue count, Consumer<RespValue> reply) {
    if (published.isBehind()) {
      var again = Scopes.<Long>nextStep(timer -> whenLoopsKeepUp(count, reply));
      context.owner().setTimer(1, again::accept);
    } else {
      reply.accept(count);
    }
  }

  private <T> void when(CompletableFuture<T> result, Consumer<T> next) {
    if (result.isDone()) {
      next.accept(result.join());
    } else {
      var unused = result.thenAcceptAsync(next, Scopes.backOn(context));
    }
  }
}
