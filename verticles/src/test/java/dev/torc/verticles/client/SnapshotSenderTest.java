package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.client.connection.ClientConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SYNC, as redis-cli --rdb sends it. */
class SnapshotSenderTest {
  private static final String START = "+OK\r\n$EOF:";
  private static final int MARK_LETTERS = 40;
  /** Together they exceed the buffers of a socket. */
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 100_000;

  @Test
  void onlyACompleteSnapshotEndsWithItsMark(@TempDir Path directory) throws IOException {
    try (var node = OneNode.start(directory);
        var writer = node.connect();
        var socket = new Socket(InetAddress.getLoopbackAddress(), node.config().client().port())) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(writer.ask("SET key" + i + " " + "x".repeat(VALUE_BYTES))).isEqualTo("+OK");
      }
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write("REPLCONF rdb-only 1\r\nSYNC\r\n".getBytes(StandardCharsets.ISO_8859_1));
      var head = read(socket, START.length() + MARK_LETTERS);
      assertThat(head).startsWith(START);
      node.state().clients().all().forEach(ClientConnection::dismiss);
      var rest = read(socket, Integer.MAX_VALUE);
      assertThat(!rest.endsWith(head.substring(START.length())) || rest.length() > KEYS * VALUE_BYTES)
          .as("no mark follows a part of %d bytes", rest.length()).isTrue();
    }
  }

  /** Empty if the node resets the connection. */
  private static String read(Socket socket, int maxBytes) throws IOException {
    try {
      return new String(socket.getInputStream().readNBytes(maxBytes), StandardCharsets.ISO_8859_1);
    } catch (SocketException reset) {
      return "";
    }
  }
}
