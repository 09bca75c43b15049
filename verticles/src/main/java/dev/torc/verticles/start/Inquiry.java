package dev.torc.verticles.start;

import dev.torc.cluster.membership.Address;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.GossipMessage;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.wire.gossip.GossipCodec;
import dev.torc.cluster.wire.gossip.JoinRequest;
import dev.torc.cluster.wire.gossip.StateRequest;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.admission.AtOnce;
import dev.torc.verticles.admission.PeerCall;
import dev.torc.verticles.admission.PeerCall.NoProofException;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.security.ClusterKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other nodes for all that they know of the members, before any part of this node runs. It connects to the peer
 * ports of all of them at once.
 */
public final class Inquiry {
  private static final Logger LOG = LoggerFactory.getLogger(Inquiry.class);
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int JOIN_MILLIS = 15_000;

  private final NodeConfig config;
  private final PeerCall call;
  private volatile Optional<Topology> latest = Optional.empty();

  /** @param state has all members that the answering node knows, itself included */
  record Answer(Address from, GossipMessage.State state) {
    List<Member> entries() {
      return state.entries();
    }
  }

  public Inquiry(NodeConfig config, ClusterKey key) {
    this.config = config;
    this.call = new PeerCall(config.peer(), key);
  }

  /** The address at which the other nodes reach this node. */
  Address self() {
    return new Address(config.announceHost().orElse(config.bind()), config.peer().port());
  }

  /** The configured seeds, without this node. */
  List<Address> seeds() {
    return config.cluster().seeds().stream()
        .filter(seed -> seed.port() != config.client().port() || !seed.host().equals(config.bind()))
        .map(seed -> new Address(seed.host(), seed.peerPort())).toList();
  }

  /**
   * Blocks for at most two seconds. Nodes that do not answer in that time are left out. The answers are in the order of
   * the nodes.
   */
  List<Answer> ask(Collection<Address> nodes) {
    var questions = nodes.stream().distinct().<Callable<Optional<Answer>>>map(node -> () -> ask(node)).toList();
    return AtOnce.results(questions, 2L * TIMEOUT_MILLIS).stream().flatMap(Optional::stream).toList();
  }

  /** The members of a formed cluster that the seeds know; empty if none runs. */
  public List<Member> runningCluster() {
    return ask(seeds()).stream().flatMap(answer -> answer.entries().stream()).filter(Member::isInRing).toList();
  }

  /** The latest topology of all answers so far. */
  public Optional<Topology> latest() {
    return latest;
  }

  private Optional<Answer> ask(Address node) {
    try {
      return state(node);
    } catch (IOException | MalformedException unreached) {
      LOG.debug("{} did not answer which members it knows: {}", node, unreached.toString());
      return Optional.empty();
    }
  }

  /** Empty if the node closed the connection. */
  private Optional<Answer> state(Address node) throws IOException {
    var answer = call.ask(node, new StateRequest(config.cluster().name(), Format.CURRENT).encode(), TIMEOUT_MILLIS);
    if (answer.isEmpty() || !(GossipCodec.decode(answer.get()) instanceof GossipMessage.State state)) {
      return Optional.empty();
    }
    state.topology().ifPresent(this::onTopology);
    return Optional.of(new Answer(node, state));
  }

  private synchronized void onTopology(Topology topology) {
    latest = latest.filter(known -> known.epoch() >= topology.epoch()).or(() -> Optional.of(topology));
  }

  /**
   * Empty if the node does not answer. A node that ends the connection instead refuses the request.
   *
   * @param findKey runs if the two nodes have no key in common, before a second attempt. The node may have been down
   *   when this one looked for the key
   */
  Optional<JoinRequest.Answer> join(Address node, JoinRequest request, Runnable findKey) {
    try {
      return join(node, request);
    } catch (NoProofException first) {
      findKey.run();
    }
    try {
      return join(node, request);
    } catch (NoProofException second) {
      return Optional.of(JoinRequest.Answer.refused(second.getMessage()));
    }
  }

  private Optional<JoinRequest.Answer> join(Address node, JoinRequest request) throws NoProofException {
    try {
      return Optional.of(call.ask(node, request.encode(), JOIN_MILLIS).map(JoinRequest.Answer::decode)
          .orElseGet(() -> ended(node)));
    } catch (ConnectException | SocketTimeoutException | MalformedException unreached) {
      LOG.debug("{} did not answer whether this node may join: {}", node, unreached.toString());
      return Optional.empty();
    } catch (NoProofException other) {
      throw other;
    } catch (SocketException | SSLException refused) {
      LOG.debug("{} ended the connection", node, refused);
      return Optional.of(ended(node));
    } catch (IOException unreached) {
      LOG.debug("{} did not answer whether this node may join: {}", node, unreached.toString());
      return Optional.empty();
    }
  }

  private static JoinRequest.Answer ended(Address node) {
    return JoinRequest.Answer.refused(node + " ended the connection. Either it has an older release, or the settings"
        + " torc.tls.peers and the certificates of both nodes do not fit");
  }
}
