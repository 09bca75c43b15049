package dev.torc.cli.transfer.source;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespLimits;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.security.TlsFailure;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RespInput;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/**
 * One connection to a Redis server, which has logged in. The Java client cannot take its place: Redis 5 lacks RESP3,
 * and a snapshot is no reply.
 */
public final class SourceSocket implements AutoCloseable {
  private static final int CONNECT_MILLIS = 5_000;
  /** A master sends something to its replicas at least every 10 s. */
  private static final int SILENCE_MILLIS = 60_000;

  private final Socket socket;
  private final RespInput in;

  SourceSocket(RedisSource server) throws IOException {
    this.socket = connect(server);
    this.in = new RespInput(socket.getInputStream());
    var login = Stream.concat(Stream.of("AUTH"), server.login().stream()).toArray();
    boolean isOpen = false;
    try {
      if (call(server.login().isEmpty() ? new Object[] {"PING"} : login) instanceof RespValue.Error error
          && !KeyServer.isPassing(error) && !error.text().startsWith("NOPERM")) {
        throw new TransferException(server + " refuses the connection: " + error.text()
            + (server.login().isEmpty() ? " Give the password in SOURCE or in " + RedisSource.VARIABLE : ""));
      }
      isOpen = true;
    } finally {
      if (!isOpen) {
        close();
      }
    }
  }

  private static Socket connect(RedisSource server) throws IOException {
    try {
      return connect(server, server.host());
    } catch (SSLHandshakeException refused) {
      return connect(server, server.givenHost().filter(it -> !it.equals(server.host())).orElseThrow(() -> refused));
    }
  }

  /** @param name that the certificate must have */
  private static Socket connect(RedisSource server, String name) throws IOException {
    var plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_MILLIS);
      plain.setSoTimeout(SILENCE_MILLIS);
      plain.setTcpNoDelay(true);
      if (server.tls().isEmpty()) {
        return plain;
      }
      var secure = (SSLSocket) server.tls().get().createSocket(plain, name, server.port(), true);
      var parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm(server.givenHost().isPresent() ? "HTTPS" : null);
      secure.setSSLParameters(parameters);
      secure.startHandshake();
      return secure;
    } catch (IOException failed) {
      plain.close();
      throw failed;
    }
  }

  static String reason(IOException failed) {
    return TlsFailure.reason(failed).map(why -> "TLS has failed: " + why
        + (why.equals(TlsFailure.UNKNOWN_AUTHORITY) ? ". Name the file of the authority with --source-cacert" : ""))
        .orElse(failed instanceof UnknownHostException ? "the host is unknown" : failed.getMessage());
  }

  /** For a server that may work for long before it sends. TCP still notices the loss of its machine. */
  void allowSilence() throws IOException {
    socket.setSoTimeout(0);
    socket.setKeepAlive(true);
  }

  RespInput in() {
    return in;
  }

  synchronized void send(List<List<Bytes>> commands) throws IOException {
    var out = new RespBuffer();
    commands.forEach(words -> RespEncoder.encode(RespValue.bulks(words),
        RespVersion.RESP2, out));
    socket.getOutputStream().write(out.array(), 0, out.size());
  }

  RespValue call(Object... words) throws IOException {
    send(List.of(KeyServer.words(words)));
    return in.next(RespLimits.DEFAULT.maxBulkBytes());
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException broken) {
      // Nothing more is sent or expected.
    }
  }

  /**
   * Commands for the master of a shard. After a call has lost the connection, the next call opens another one.
   *
   * @param maxBytes of a string in a reply
   */
  public static KeyServer commands(RedisSource.Shard shard, int maxBytes) {
    return new KeyServer() {
      private SourceSocket open;
      private int selected;

      @Override
      public List<RespValue> call(int database, List<List<Bytes>> commands) {
        try {
          if (open == null) {
            open = shard.connect();
            selected = 0;
          }
          if (selected != database) {
            Answers.text(open.call("SELECT", database));
            selected = database;
          }
          open.send(commands);
          var replies = new ArrayList<RespValue>();
          while (replies.size() < commands.size()) {
            replies.add(open.in.next(maxBytes));
          }
          if (replies.stream().anyMatch(reply -> Answers.isError(reply, "MOVED "))) {
            throw new IOException("the slots have another master");
          }
          return replies;
        } catch (IOException failed) {
          Optional.ofNullable(open).ifPresent(SourceSocket::close);
          open = null;
          return KeyServer.lost(commands.size(), "no answer from " + shard + ": " + reason(failed));
        }
      }
    };
  }
}
