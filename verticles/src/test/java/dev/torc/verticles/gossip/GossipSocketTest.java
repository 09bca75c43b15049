package dev.torc.verticles.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.transport.Transport;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GossipSocketTest {
  private static final int DATAGRAMS = 20;

  @ParameterizedTest
  @CsvSource({"::1, ::1", "0.0.0.0, ::1", "0.0.0.0, 127.0.0.1", "127.0.0.1, 127.0.0.1"})
  void theTransportNioServesBothFamilies(String bind, String host) throws Exception {
    var address = InetAddress.getByName(host);
    assumeTrue(NetworkInterface.getByInetAddress(address) != null, "the loopback interface has " + host);
    var vertx = Vertx.builder().withTransport(Transport.NIO).build();
    try (var peer = new DatagramSocket(0, address)) {
      var socket = GossipSocket.open(vertx).compose(opened -> opened.listen(0, bind)).await();
      socket.send("gossip", peer.getLocalPort(), host).await();
      var packet = new DatagramPacket(new byte[16], 16);
      peer.setSoTimeout(10_000);
      peer.receive(packet);
      assertThat(packet.getLength()).isEqualTo("gossip".length());
    } finally {
      vertx.close().await();
    }
  }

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
