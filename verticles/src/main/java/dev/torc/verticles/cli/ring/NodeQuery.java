package dev.torc.verticles.cli.ring;

import dev.torc.verticles.start.StartException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Asks a node for its view of the ring, or for a change, over a socket. */
public record NodeQuery(String host, int port, int timeoutMillis, Login login) {
  private static final int LONGEST = 16 << 20;
  private static final int CONNECT_MILLIS = 5_000;

  /**
   * A reply that is a text.
   *
   * @param kind the first character: $ for a bulk string, + for a short one, - for an error
   */
  private record Reply(char kind, String text) {
    private boolean isError() { return kind == '-'; }
  }

  /** The same node, with another limit for each answer. */
  public NodeQuery within(int millis) {
    return new NodeQuery(host, port, millis, login);
  }

  /**
   * Connects, asks for INFO torc and closes.
   *
   * @throws StartException if the node refuses the question
   * @throws IOException if the node cannot be reached, or if the answer is not that of a Torc node
   */
  public RingView ask() throws IOException {
    try {
      return RingView.parse(text(List.of("INFO", "torc")));
    } catch (IllegalArgumentException wrong) {
      throw new IOException("the answer is not a node of Torc's: " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Sends a command and returns its answer as text.
   *
   * @throws StartException if the node refuses the command
   * @throws IOException if the node cannot be reached
   */
  public String text(List<String> words) throws IOException {
    try (var socket = login.connect(new InetSocketAddress(host, port), Math.min(timeoutMillis, CONNECT_MILLIS))) {
      socket.setSoTimeout(timeoutMillis);
      var in = new BufferedInputStream(socket.getInputStream());
      var refusal = "";
      if (!login.words().isEmpty()) {
        // If the node needs no password, it answers an error here, and the command all the same.
        var answer = exchange(login.words(), socket, in);
        refusal = answer.isError() ? answer.text() : "";
      }
      var reply = exchange(words, socket, in);
      if (reply.isError()) {
        throw new StartException(refusal(reply.text(), refusal));
      }
      return reply.text();
    }
  }

  private String refusal(String error, String ofLogin) {
    return !error.startsWith("NOAUTH")
        ? error.replaceFirst("^ERR ", "")
        : host + ":" + port + (ofLogin.isEmpty()
            ? " asks for a password: set REDISCLI_AUTH, or use --pass and --user"
            : " refuses the password: " + ofLogin);
  }

  private static Reply exchange(List<String> words, Socket socket, InputStream in) throws IOException {
    var command = new StringBuilder("*" + words.size() + "\r\n");
    words.forEach(word -> command.append('$').append(word.getBytes(StandardCharsets.UTF_8).length).append("\r\n")
        .append(word).append("\r\n"));
    socket.getOutputStream().write(command.toString().getBytes(StandardCharsets.UTF_8));
    var head = line(in);
    if (head.startsWith("$")) {
      return new Reply('$', bulk(Integer.parseInt(head.substring(1)), in));
    }
    if (!head.startsWith("+") && !head.startsWith("-")) {
      throw new IOException("the answer is " + head);
    }
    return new Reply(head.charAt(0), head.substring(1));
  }

  private static String bulk(int length, InputStream in) throws IOException {
    if (length < 0 || length > LONGEST) {
      throw new IOException("the answer is " + length + " bytes long");
    }
    byte[] body = in.readNBytes(length + 2);
    if (body.length < length + 2) {
      throw new IOException("the connection was closed within the answer");
    }
    return new String(body, 0, length, StandardCharsets.UTF_8);
  }

  private static String line(InputStream in) throws IOException {
    var text = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || text.length() > 1_000) {
        throw new IOException(next < 0 ? "the connection was closed" : "the answer is not RESP");
      }
      text.append((char) next);
    }
    return text.toString().strip();
  }
}
