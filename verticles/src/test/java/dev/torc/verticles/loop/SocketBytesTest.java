package dev.torc.verticles.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetServerOptions;
import java.net.Socket;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketBytesTest {
  private static final String HOST = "127.0.0.1";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteThatWaitsKeepsItsBytesWhileOtherConnectionsGoOn(boolean isNative) throws Exception {
    var vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(isNative));
    try {
      int port = vertx.createNetServer(new NetServerOptions().setSendBufferSize(64 << 10))
          .connectHandler(socket -> SocketBytes.read(socket,
              bytes -> SocketBytes.write(socket, bytes, 0, bytes.length, (nothing, failure) -> {})))
          .listen(0, HOST).await(60, TimeUnit.SECONDS).actualPort();
      try (var slow = new Socket(HOST, port); var quick = new Socket(HOST, port)) {
        var unread = send(slow, 8 << 20);
        for (int length = 1; length < 1 << 20; length *= 3) {
          assertEchoed(quick, send(quick, length));
        }
        assertEchoed(slow, unread);
      }
    } finally {
      vertx.close().await(60, TimeUnit.SECONDS);
    }
  }

  private static byte[] send(Socket socket, int length) throws Exception {
    var bytes = new byte[length];
    new SplittableRandom(length).nextBytes(bytes);
    socket.getOutputStream().write(bytes);
    return bytes;
  }

  private static void assertEchoed(Socket socket, byte[] sent) throws Exception {
    socket.setSoTimeout(60_000);
    assertThat(socket.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
  }
}
