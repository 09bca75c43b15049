package dev.torc.verticles.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GossipSocketTest {
  private static final int DATAGRAMS = 20;

  @Test
  void datagramsArriveWhileTheOnlyEventLoopIsBusy() throws Exception {
    var vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    var endOfWork = new CompletableFuture<Void>();
    try (var peer = new DatagramSocket()) {
      var received = new CountDownLatch(DATAGRAMS);
      var socket = GossipSocket.open(vertx)
          .compose(opened -> opened.handler(packet -> received.countDown()).listen(0, "127.0.0.1")).await();
      var isBusy = new CountDownLatch(1);
      vertx.runOnContext(nothing -> {
        isBusy.countDown();
        endOfWork.join();
      });
      isBusy.await();

      for (int i = 0; i < DATAGRAMS; i++) {
        peer.send(new DatagramPacket(new byte[1], 1, InetAddress.getLoopbackAddress(), socket.localAddress().port()));
      }

      assertThat(received.await(10, TimeUnit.SECONDS)).isTrue();
    } finally {
      endOfWork.complete(null);
      vertx.close().await();
    }
  }
}
