package dev.torc.verticles.gossip;

import dev.torc.cluster.membership.Contact;
import dev.torc.cluster.wire.MalformedException;
import dev.torc.verticles.config.TlsSettings;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.security.SealedDatagrams;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import java.security.SecureRandom;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The datagrams of gossip, which are sealed if the cluster has a secret. While security is switched on node by node,
 * each datagram is sent in both forms, because the sender does not know which one its receiver can read.
 */
final class Datagrams {
  private static final Logger LOG = LoggerFactory.getLogger(Datagrams.class);
  private static final long QUIET_MILLIS = 60_000;

  private final DatagramSocket socket;
  private final PeerTls.Mode mode;
  private final Optional<SealedDatagrams> seal;
  private long quietUntilMillis = SystemClock.now().steadyMillis();

  Datagrams(DatagramSocket socket, TlsSettings settings) {
    this.socket = socket;
    this.mode = settings.peers().mode();
    this.seal = settings.secrets().map(secrets -> new SealedDatagrams(secrets, new SecureRandom()));
  }

  void send(Vertx vertx, byte[] gossip, Contact to) {
    seal.ifPresent(it -> post(vertx, it.seal(gossip, SystemClock.wallMillis()), to));
    if (mode != PeerTls.Mode.REQUIRED) {
      post(vertx, gossip, to);
    }
  }

  private void post(Vertx vertx, byte[] datagram, Contact to) {
    HostNames.of(vertx).send(socket, Buffer.buffer(datagram), to.port(), to.host());
  }

  /** @throws MalformedException if the datagram comes from a stranger */
  byte[] read(DatagramPacket packet) {
    var datagram = packet.data().getBytes();
    if (seal.isEmpty() || mode == PeerTls.Mode.OPTIONAL && !SealedDatagrams.isSealed(datagram)) {
      return datagram;
    }
    return seal.get().open(datagram, SystemClock.wallMillis());
  }

  /** A flood of such datagrams writes one line each minute. */
  void onIgnored(DatagramPacket packet, MalformedException why) {
    long now = SystemClock.now().steadyMillis();
    if (seal.isPresent() && now >= quietUntilMillis) {
      quietUntilMillis = now + QUIET_MILLIS;
      LOG.warn("ignored a datagram from {}: {}. For a minute, further ones are not logged", packet.sender(),
          why.getMessage());
    } else {
      LOG.debug("ignored a datagram from {}: {}", packet.sender(), why.getMessage());
    }
  }
}
