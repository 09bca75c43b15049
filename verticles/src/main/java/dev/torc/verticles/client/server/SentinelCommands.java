package dev.torc.verticles.client.server;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.ServerCommand.Sentinel.Question;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.ClientSession;
import dev.torc.verticles.client.reply.LocalEnd;
import dev.torc.verticles.client.reply.SentinelReplies;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The SENTINEL command. MASTER and REPLICAS call a node healthy only if that node has answered since the question.
 * node-redis asks as soon as its connection ends, and never asks again while it connects to a dead node.
 */
record SentinelCommands(Vertx vertx, NodeState node) {
  void run(ServerCommand.Sentinel command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    var end = connection.localEnd();
    if (command.name().size() > 0) {
      node.sentinel().onAsked(by.identity().user().name(), command.name());
    }
    if (command.question() == Question.REPLICAS && !needsReplica(connection.session())) {
      reply.accept(RespValue.EMPTY_ARRAY);
    } else if (command.question() == Question.MASTER || command.question() == Question.REPLICAS) {
      describeMaster(command, end, reply);
    } else {
      var view = node.view();
      reply.accept(answer(command, end, master -> master.equals(view.self().id()) || view.isAlive(master)));
    }
  }

  /**
   * These libraries fail without a replica if a program asks for one. Others, such as Predis, read from the master
   * then, but fail at a replica whose ROLE is master.
   */
  private static boolean needsReplica(ClientSession session) {
    return session.isIoredis() || session.isNodeRedis();
  }

  private RespValue answer(ServerCommand.Sentinel command, LocalEnd end, Predicate<NodeId> isUp) {
    var replies = new SentinelReplies(node.view(), end);
    return node.sentinel().ask(masters -> replies.reply(command, masters, isUp, SystemClock.now()));
  }

  private void describeMaster(ServerCommand.Sentinel command, LocalEnd end, Consumer<RespValue> reply) {
    var asked = node.sentinel().masterOf(command.name());
    askForPresence(asked.node(), isPresent -> {
      if (node.sentinel().masterOf(command.name()).node().equals(asked.node())) {
        reply.accept(answer(command, end, master -> isPresent && master.equals(asked.node())));
      } else {
        describeMaster(command, end, reply);
      }
    });
  }

  private void askForPresence(NodeId master, Consumer<Boolean> result) {
    var view = node.view();
    if (master.equals(view.self().id()) || view.member(master).isEmpty()) {
      result.accept(true);
    } else {
      var back = Scopes.backOn(vertx.getOrCreateContext());
      var unused = node.clients().polls().askOne(master, PeerMessage.Subject.PRESENCE, Bytes.EMPTY, node.shared())
          .thenAccept(answers -> back.execute(() -> result.accept(!answers.isEmpty())));
    }
  }
}
