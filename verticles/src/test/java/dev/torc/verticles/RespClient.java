package dev.torc.verticles;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
  private final DataInputStream in;

  private RespClient(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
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
    String line = line();
    String rest = line.substring(1);
    return switch (line.charAt(0)) {
      case '$' -> rest.equals("-1") ? "nil" : "'" + bulk(rest) + "'";
      case '=' -> "='" + bulk(rest).substring(4) + "'";
      case '_' -> "null";
      case '*' -> rest.equals("-1") ? "nil[]" : "[" + items(Integer.parseInt(rest)) + "]";
      case '>' -> ">[" + items(Integer.parseInt(rest)) + "]";
      case '%' -> "{" + items(2 * Integer.parseInt(rest)) + "}";
      default -> line;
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

  private String items(int count) {
    return String.join(", ", read(count));
  }

  private String bulk(String length) {
    try {
      var bytes = in.readNBytes(Integer.parseInt(length));
      in.readNBytes(2);
      return new String(bytes, StandardCharsets.ISO_8859_1);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private String line() {
    var line = new ByteArrayOutputStream();
    try {
      for (int b = in.readUnsignedByte(); b != '\r'; b = in.readUnsignedByte()) {
        line.write(b);
      }
      in.readUnsignedByte();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return line.toString(StandardCharsets.ISO_8859_1);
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
