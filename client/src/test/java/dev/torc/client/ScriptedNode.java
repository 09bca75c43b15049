package dev.torc.client;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A server that logs clients in, and leaves each other command to the test. */
final class ScriptedNode {
  static final long CLOCK_MILLIS = 5_000_000;

  /** A command that waits for the test. */
  record Received(ScriptedNode node, List<String> words, NetSocket socket) {
    void answer(String reply) {
      socket.write(reply + "\r\n");
    }
  }

  private final NetServer server;
  private final List<NetSocket> sockets = new CopyOnWriteArrayList<>();
  /** The commands that it has answered by itself. */
  final List<List<String>> usual = new CopyOnWriteArrayList<>();
  volatile String proof = "-ERR unknown command";
  /** Like a process that is suspended. */
  volatile boolean isSilent;
  volatile String ring = ("%4 +format :6 +cluster +ours +data-center +default +time :" + CLOCK_MILLIS).replace(" ",
      "\r\n");

  ScriptedNode(Vertx vertx, Consumer<Received> onCommand) {
    server = vertx.createNetServer().connectHandler(socket -> {
      sockets.add(socket);
      var parser = new ReplyParser(command -> {
        var received = new Received(this, command.asList().stream().map(TorcReply::asText).toList(), socket);
        var reply = usualReply(received.words);
        if (reply.isEmpty()) {
          onCommand.accept(received);
        } else if (!isSilent) {
          usual.add(received.words);
          received.answer(reply.get());
        }
      }, push -> {});
      socket.exceptionHandler(closed -> {}).handler(data -> {
        try {
          parser.feed(data);
        } catch (IOException malformed) {
          throw new UncheckedIOException(malformed);
        }
      });
    });
    server.listen(0, "127.0.0.1").await();
  }

  private Optional<String> usualReply(List<String> words) {
    return Optional.ofNullable(switch (words.getFirst()) {
      case "HELLO", "PING", "CLIENT" -> "+OK";
      case "KV.RING" -> ring;
      case "KV.PROOF" -> proof;
      case "COMMAND" -> "*1\r\n*10\r\n+incr\r\n:2\r\n*1\r\n+write\r\n:1\r\n:1\r\n:1\r\n*0\r\n*0\r\n*0\r\n*0";
      default -> null;
    });
  }

  /**
   * An answer to KV.RING in which this server is n1, and has all slots.
   *
   * @param name of the node that answers
   */
  String asOnlyNode(String cluster, String name) {
    return ("%8 +format :6 +cluster +" + cluster + " +name +" + name
        + " +time :1 +data-center +d +version +v +slots *1 *4 :0 :16383 :0 :0 +nodes *1 %6 +name +n1 +host +127.0.0.1"
        + " +zone +z +data-center +d +state +up +port :" + server.actualPort()).replace(" ", "\r\n");
  }

  /** @param isOrdered whether no level is named for any key */
  void upgradeToSeventh(boolean isOrdered) {
    ring = ring.replace("%4\r\n+format\r\n:6", "%5\r\n+format\r\n:7\r\n+ordered\r\n:" + (isOrdered ? 1 : 0));
  }

  /** Another process takes the address. */
  void restartWith(String newRing) {
    ring = "-LOADING";
    sockets.forEach(socket -> socket.close().await());
    ring = newRing;
  }

  String host() {
    return "127.0.0.1:" + server.actualPort();
  }
}
