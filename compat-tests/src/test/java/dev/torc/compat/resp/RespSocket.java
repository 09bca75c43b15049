package dev.torc.compat.resp;

import dev.torc.cluster.environment.RespFrame;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * A client that implements only the protocol, so that a test controls the exact bytes. A simple string and a bulk
 * string are a String in ISO 8859-1, with one char for each byte. A nil is null, and an error is an {@link ErrorReply}.
 * An array, a map and a set are a List.
 */
public final class RespSocket implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;

  /** The text of a reply such as {@code -ERR ...}, without the minus sign. */
  public record ErrorReply(String text) {}

  private final Socket socket;
  private final InputStream in;

  private RespSocket(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
  }

  public static RespSocket connect(int port) {
    return connect(InetAddress.getLoopbackAddress().getHostAddress(), port);
  }

  public static RespSocket connect(String address, int port) {
    return connect(address, port, TIMEOUT_MILLIS);
  }

  /** @param timeoutMillis for connecting and for each reply */
  public static RespSocket connect(String address, int port, int timeoutMillis) {
    var socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(address, port), timeoutMillis);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(timeoutMillis);
      return new RespSocket(socket);
    } catch (IOException failed) {
      closeQuietly(socket);
      throw new UncheckedIOException(failed);
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // The first failure is reported, not this one.
    }
  }

  /** Sends one command, and returns its reply. */
  public Object call(String... words) {
    send(command(words));
    return read();
  }

  public RespSocket send(String raw) {
    return send(raw.getBytes(StandardCharsets.ISO_8859_1));
  }

  public RespSocket send(byte[] raw) {
    try {
      socket.getOutputStream().write(raw);
      return this;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** A command as an array of bulk strings. */
  public static String command(String... words) {
    var out = new StringBuilder("*" + words.length + "\r\n");
    Arrays.stream(words).forEach(word -> out.append('$').append(word.length()).append("\r\n").append(word)
        .append("\r\n"));
    return out.toString();
  }

  /** @throws UncheckedIOException at the end of the stream, or if nothing comes in time */
  public Object read() {
    return plain(frame());
  }

  /** The next reply as it is on the wire, with one char for each byte. */
  public String readRaw() {
    return frame().raw();
  }

  /** The next reply, which must be an error. */
  public String readError() {
    return read() instanceof ErrorReply error ? error.text() : "no error";
  }

  private RespFrame frame() {
    try {
      return RespFrame.read(in);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static Object plain(RespFrame frame) {
    return switch (frame.type()) {
      case '+', ',', '(' -> frame.rest();
      case '-' -> new ErrorReply(frame.rest());
      case ':' -> Long.parseLong(frame.rest());
      case '#' -> frame.rest().equals("t");
      case '_' -> null;
      case '$' -> frame.body();
      case '=' -> frame.body().substring(4);
      case '*', '~', '>', '%' -> frame.isNil()
          ? null
          : frame.items().stream().map(RespSocket::plain).collect(Collectors.toCollection(ArrayList::new));
      default -> throw new UncheckedIOException(new IOException("not a reply: " + frame.type() + frame.rest()));
    };
  }

  /** The next line as it is on the wire, without its end. */
  public String line() throws IOException {
    return RespFrame.line(in);
  }

  /** Whether the server closes this connection without sending anything more. */
  public boolean isClosedByServer() {
    try {
      return in.read() < 0;
    } catch (java.net.SocketException reset) {
      return true;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Closes the sending side, and can still read. */
  public RespSocket endSending() {
    try {
      socket.shutdownOutput();
      return this;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public String localAddress() {
    return "127.0.0.1:" + socket.getLocalPort();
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
