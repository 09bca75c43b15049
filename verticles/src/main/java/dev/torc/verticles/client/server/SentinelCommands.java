package dev.torc.verticles.client.server;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.ring.NodeId;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.reply.LocalEnd;
import dev.torc.verticles.client.reply.SentinelReplies;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The SENTINEL command. MASTER calls a node healthy only if that node has answered since the question. node-redis asks
 * as soon as its connection ends, and never asks again while it connects to a dead node.
 */
record SentinelCommands(Vertx vertx, NodeState node) {
  void run(ServerCommand.Sentinel command, LocalEnd end, Consumer<RespValue> reply) {
    if (command.question() == ServerCommand.Sentinel.Question.MASTER) {
      describeMaster(command, end, reply);
    } else {
      var view = node.view();
      reply.accept(answer(command, end, master -> master.equals(view.self().id()) || view.isAlive(master)));
    }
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

  /** A member of format 3 does not know the question. */
  private void askForPresence(NodeId master, Consumer<Boolean> result) {
    var view = node.view();
    if (master.equals(view.self().id()) || view.member(master).filter(it -> it.format() > Format.THIRD).isEmpty()) {
      result.accept(true);
    } else {
      node.clients().polls().askOne(master, PeerMessage.Subject.PRESENCE, node.shared(), vertx, result);
    }
  }
}
