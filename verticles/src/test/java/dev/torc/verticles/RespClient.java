package dev.torc.verticles;

import dev.torc.cluster.environment.RespFrame;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.SocketFactory;

/**
 * A client that shows the exact form of each reply, so that RESP2 and RESP3 differ. A single value is {@code +OK},
 * {@code :1}, {@code -ERR …}, {@code 'bulk'} or {@code ='verbatim'}. A missing value is {@code nil} in RESP2
 * ({@code $-1}) and {@code null} in RESP3 ({@code _}). Several values are {@code [array, …]} or {@code {map, …}}.
 *
 * <p>
 * Only the reply to {@code TTL} is not exact. It is rounded up to tens of seconds, because some time passes between two
 * commands.
 */
public final class RespClient implements AutoCloseable {
  private static final int PATIENCE_MILLIS = 60_000;

  private final Socket socket;
  private final InputStream in;

  private RespClient(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
  }

  public static RespClient to(int port) {
    return to(port, SocketFactory.getDefault());
  }

  /** @param sockets such as those with TLS */
  public static RespClient to(int port, SocketFactory sockets) {
    try {
      var socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.setTcpNoDelay(true);
      return new RespClient(socket);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Sends one command, whose words are separated by spaces, and returns its reply. */
  public String ask(String line) {
    send(line);
    return reply(line);
  }

  public List<String> askAll(String... lines) {
    send(lines);
    return Arrays.stream(lines).map(this::reply).toList();
  }

  private String reply(String line) {
    var reply = read();
    return line.startsWith("TTL ") && reply.matches(":\\d+")
        ? ":" + Math.ceilDiv(Long.parseLong(reply.substring(1)), 10) * 10
        : reply;
  }

  /** Sends all commands in one write. */
  public void send(String... lines) {
    var bytes = new StringBuilder();
    for (var line : lines) {
      var words = line.split(" ");
      bytes.append('*').append(words.length).append("\r\n");
      for (var word : words) {
        bytes.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
    }
    sendRaw(bytes.toString());
  }

  public void sendRaw(String text) {
    try {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
      socket.getOutputStream().flush();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Closes the sending side, and can still read. */
  public void endSending() {
    try {
      socket.shutdownOutput();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Sends as much as the server accepts before it closes the connection. */
  public void sendUntilClosed(String text) {
    try {
      sendRaw(text);
    } catch (UncheckedIOException closed) {
      // As expected, the server accepts no more data.
    }
  }

  /**
   * Sends until the server closes the connection, and returns what the server sent. A client that writes and reads at
   * the same time behaves like this.
   */
  public String refusal(String text) {
    Thread.ofVirtual().start(() -> sendUntilClosed(text));
    return read();
  }

  public List<String> read(int count) {
    var replies = new ArrayList<String>();
    for (int i = 0; i < count; i++) {
      replies.add(read());
    }
    return replies;
  }

  public String read() {
    try {
      return shown(RespFrame.read(in));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static String shown(RespFrame frame) {
    String items = frame.items().stream().map(RespClient::shown).collect(Collectors.joining(", "));
    return switch (frame.type()) {
      case '$' -> frame.isNil() ? "nil" : "'" + frame.body() + "'";
      case '=' -> "='" + frame.body().substring(4) + "'";
      case '_' -> "null";
      case '*' -> frame.isNil() ? "nil[]" : "[" + items + "]";
      case '>', '~' -> frame.type() + "[" + items + "]";
      case '%' -> "{" + items + "}";
      default -> frame.type() + frame.rest();
    };
  }

  /** Whether the server has closed the connection, after all of its replies were read. */
  public boolean isAtEnd() {
    try {
      return in.read() < 0;
    } catch (SocketException reset) {
      return true;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public int localPort() {
    return socket.getLocalPort();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
