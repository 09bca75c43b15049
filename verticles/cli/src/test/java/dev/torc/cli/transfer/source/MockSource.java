package dev.torc.cli.transfer.source;

import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.RespInput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ServerSocketFactory;

/** A server on the loopback address that knows only the commands for which a test has given a reply. */
final class MockSource implements AutoCloseable {
  /** By the beginning of the command, behind the selected database: {@code 0 GET key}. */
  private final Map<String, RespValue> replies = new ConcurrentHashMap<>();
  private final ServerSocket listener;

  MockSource() throws IOException {
    this(ServerSocketFactory.getDefault());
  }

  MockSource(ServerSocketFactory sockets) throws IOException {
    listener = sockets.createServerSocket(0, 16, InetAddress.getByName("127.0.0.1"));
    on("0 PING", RespValue.OK);
    Thread.startVirtualThread(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  MockSource on(String command, RespValue reply) {
    replies.put(command, reply);
    return this;
  }

  private void accept() {
    try {
      while (true) {
        var socket = listener.accept();
        Thread.startVirtualThread(() -> serve(socket));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      var database = "0";
      for (var in = new RespInput(socket.getInputStream()); in.hasNext();) {
        var words = Answers.items(in.next(1 << 20)).stream().map(Answers::text).toList();
        var line = database + " " + String.join(" ", words);
        var reply = replies.keySet().stream().filter(it -> (line + " ").startsWith(it + " "))
            .max(Comparator.comparing(String::length)).map(replies::get).orElse(RespValue.error("ERR unknown command"));
        database = words.getFirst().equals("SELECT") && reply.equals(RespValue.OK) ? words.getLast() : database;
        var out = new RespBuffer();
        RespEncoder.encode(reply, RespVersion.RESP2, out);
        socket.getOutputStream().write(out.take());
      }
    } catch (IOException ended) {
      // The client has left, or has refused the certificate.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
