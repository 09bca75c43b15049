package dev.torc.cli.transfer.source;

import dev.torc.cli.ring.NodeQuery;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Fetches the snapshot of a Torc cluster from one of its nodes, as {@code redis-cli --rdb} does. */
public final class NodeSnapshot {
  private NodeSnapshot() {}

  /** @param bytes counts the progress */
  public static void fetch(NodeQuery node, Path file, AtomicLong bytes) {
    try (var socket = connect(node)) {
      if (socket.call("REPLCONF", "rdb-only", 1) instanceof RespValue.Error refusal) {
        throw new IOException(refusal.text());
      }
      socket.allowSilence();
      socket.send(List.of(KeyServer.words("SYNC")));
      ReplicaLink.store(socket.in(), file, bytes);
    } catch (IOException failed) {
      throw new TransferException("no snapshot from " + node.host() + ":" + node.port() + ": "
          + SourceSocket.reason(failed).replaceFirst("^-(ERR no snapshot: )?", "")
          + (bytes.get() > 0 ? ". The log of that node says why" : ""), failed);
    }
  }

  /** As for other commands, a node that needs no password is asked whatever the login is. */
  private static SourceSocket connect(NodeQuery node) throws IOException {
    var login = node.login();
    var tls = login.tls().map(it -> ClientTls.sockets(it, NodeQuery.vertx()));
    try {
      return new SourceSocket(new RedisSource(node.host(), node.port(),
          List.of(login.user().isEmpty() ? "default" : login.user(), login.password()), tls, Optional.empty()));
    } catch (TransferException refused) {
      return new SourceSocket(new RedisSource(node.host(), node.port(), List.of(), tls, Optional.empty()));
    }
  }
}
