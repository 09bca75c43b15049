package dev.torc.verticles.gossip;

import dev.torc.cluster.membership.gossip.Contact;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.config.TlsSettings;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.security.RefusalLog;
import dev.torc.verticles.security.SealedDatagrams;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import java.security.SecureRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The datagrams of gossip, which are sealed with the cluster key once the cluster is guarded. Until this node demands
 * the key, it sends each datagram in both forms, because it does not know which one the receiver accepts.
 */
final class Datagrams {
  private static final Logger LOG = LoggerFactory.getLogger(Datagrams.class);

  private final RefusalLog refusals = new RefusalLog(LOG);
  private final DatagramSocket socket;
  private final boolean needsTls;
  private final ClusterKey key;
  private final Strangers strangers;
  /** Made at the first use, so that a cluster without a password loads no cipher. */
  private SealedDatagrams seal;

  Datagrams(DatagramSocket socket, TlsSettings settings, ClusterKey key, Strangers strangers) {
    this.socket = socket;
    this.needsTls = settings.peers().mode() == PeerTls.Mode.REQUIRED;
    this.key = key;
    this.strangers = strangers;
  }

  void send(Vertx vertx, byte[] gossip, Contact to) {
    if (Cable.of(vertx).isPulled()) {
      return;
    }
    boolean isOnlySealed = isOnlySealed();
    if (isOnlySealed || key.isWanted()) {
      seal().sealed(gossip, SystemClock.wallMillis()).ifPresent(sealed -> post(vertx, sealed, to));
    }
    if (!isOnlySealed) {
      post(vertx, gossip, to);
    }
  }

  private boolean isOnlySealed() { return needsTls || key.isDemanded(); }

  private SealedDatagrams seal() {
    seal = seal == null ? new SealedDatagrams(key::accepted, new SecureRandom()) : seal;
    return seal;
  }

  private void post(Vertx vertx, byte[] datagram, Contact to) {
    HostNames.of(vertx).send(socket, Buffer.buffer(datagram), to.port(), to.host());
  }

  /** @throws MalformedException if the datagram comes from a stranger */
  byte[] read(Vertx vertx, DatagramPacket packet) {
    var datagram = packet.data().getBytes();
    if (isOnlySealed() || SealedDatagrams.isSealed(datagram)) {
      return seal().open(datagram, SystemClock.wallMillis());
    }
    if (strangers.has(vertx, packet.sender())) {
      refusals.warn("strangers", "ignored a datagram from " + packet.sender() + ", where no member is known, because"
          + " torc.protected-mode is on. Set a password: CONFIG SET requirepass");
      throw new MalformedException("it comes from a stranger");
    }
    return datagram;
  }

  void onIgnored(DatagramPacket packet, MalformedException why) {
    if ((isOnlySealed() || key.hasSecret()) && !key.isChanging()) {
      refusals.warn("datagrams", "ignored a datagram from " + packet.sender() + ": " + why.getMessage());
    } else {
      LOG.debug("ignored a datagram from {}: {}", packet.sender(), why.getMessage());
    }
  }

  /** Only the first message of an exchange names the format of its sender. */
  void onTooOld(DatagramPacket packet, GossipMessage message) {
    if (message instanceof GossipMessage.Syn) {
      refusals.warn("format", "refused the node at " + packet.sender() + ": " + Format.TOO_OLD);
    }
  }
}
