package dev.torc.verticles.gossip;

import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.Contact;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.admission.PeerCall;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a node for all that it knows of the members. This takes a connection to its peer port. A failed request is not
 * repeated here, because the gossiper asks again later.
 */
public final class StateFetch {
  private static final Logger LOG = LoggerFactory.getLogger(StateFetch.class);
  private static final int TIMEOUT_MILLIS = 5_000;

  private final String cluster;
  private final PeerCall call;

  public StateFetch(String cluster, PeerCall call) {
    this.cluster = cluster;
    this.call = call;
  }

  /** The answer arrives on another thread. By then the node may have stopped. */
  void fetch(Contact from, Consumer<GossipMessage> callback) {
    Thread.ofVirtual().name("torc-state-fetch").start(() -> {
      try {
        call.ask(new Address(from.host(), from.port()), new StateRequest(cluster, from.format()).encode(),
            TIMEOUT_MILLIS).map(GossipCodec::decode).ifPresent(callback);
      } catch (IOException | MalformedException | EngineException | RejectedExecutionException failed) {
        LOG.debug("{}:{} did not answer which members it knows: {}", from.host(), from.port(), failed.toString());
      }
    });
  }
}
