package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.client.connection.ClientLoop;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A handler whose commands fail in each way serves real connections, with the budgets of a node. */
class CommandFaultTest {
  @TempDir
  private static Path directory;
  private static OneNode node;
  private static Vertx vertx;
  private static int port;

  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
    vertx = Vertx.vertx();
    var config = OneNode.config(directory, Map.of());
    var state = node.state();
    var listening = Promise.<Object>promise();
    var loop = vertx.getOrCreateContext();
    loop.runOnContext(nothing -> new ClientLoop(vertx, config, state.clients(), state.view().users(),
        (command, connection, by, reply) -> run(command, by, reply, loop), state.meters(),
        new Admission(new LoopTurn(loop), 1_000, 2_000, () -> 0), new LoopTurn(loop),
        state.memory()).listen().onSuccess(listening::complete).onFailure(listening::fail));
    OneNode.await(listening.future());
    port = config.client().port();
  }

  private static void run(Command command, ConnectionTerms by, Consumer<RespValue> reply, Context loop) {
    by.memory().charge(1 << 20);
    switch (command.keys().isEmpty() ? "now" : command.keys().getFirst().text()) {
      case "now" -> fail();
      case "later" -> Scopes.backOn(loop).execute(CommandFaultTest::fail);
      case "deep" -> throw new StackOverflowError();
      case "twice" -> {
        reply.accept(RespValue.ONE);
        reply.accept(RespValue.ZERO);
        fail();
      }
      default -> reply.accept(RespValue.OK);
    }
  }

  private static void fail() {
    throw new IllegalStateException("planted");
  }

  @AfterAll
  static void stop() {
    OneNode.await(vertx.close());
    node.close();
  }

  @Test
  void anExceptionAnswersItsCommandAndFreesTheConnection() {
    var fault = "fault of the node: java.lang.IllegalStateException: planted";
    try (var client = RespClient.to(port)) {
      assertThat(client.askAll("STRLEN now", "APPEND later " + "v".repeat(1 << 20), "STRLEN later", "STRLEN twice",
          "STRLEN fine")).containsExactly("-ERR " + fault, "-UNCERTAIN " + fault + "; the command may be applied",
              "-ERR " + fault, ":1", "+OK");
      assertThat(client.ask("STRLEN deep")).contains("StackOverflowError");
      assertThat(client.ask("PING")).contains(fault);
      assertThat(client.ask("BLPOP later 0")).contains(fault);
      assertThat(client.ask("GET fine")).isEqualTo("+OK");
      node.assertNothingIsHeld();
    }
  }
}
