package dev.torc.verticles.start;

import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.start.Answers;
import dev.torc.cluster.membership.start.Answers.Answer;
import dev.torc.cluster.membership.start.StartEffect;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.admission.AtOnce;
import dev.torc.verticles.admission.KeySearch;
import dev.torc.verticles.admission.PeerCall;
import dev.torc.verticles.admission.PeerCall.NoProofException;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.security.ClusterKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The questions of a start to other nodes, with the cluster key of the data directory. */
public final class Inquiry {
  private static final Logger LOG = LoggerFactory.getLogger(Inquiry.class);
  /** With TLS and the key, a question takes up to ten round trips. A silent node takes only the time of a probe. */
  private static final int ALL_MILLIS = 5_000;
  private static final int JOIN_MILLIS = 15_000;
  /** A node that dies also ends its connections. It has refused a join only if it does that so many times. */
  private static final int ENDED_JOINS = 3;

  private final NodeConfig config;
  private final ClusterKey key;
  private final KeySearch search;
  private final PeerCall call;
  /** The nodes that have accepted a connection for the last question, and ended it. Empty if another one answered. */
  private final Set<Address> ending = ConcurrentHashMap.newKeySet();

  /** The nodes whose last answer had a format before 6. They cannot read a request to join. */
  private final Set<Address> tooOld = ConcurrentHashMap.newKeySet();

  private final Map<Address, Integer> endedJoins = new ConcurrentHashMap<>();

  public Inquiry(NodeConfig config) {
    this.config = config;
    this.key = ClusterKey.read(config.data(), config.tls().secrets());
    this.search = new KeySearch(config, key);
    this.call = new PeerCall(config.peer(), key);
  }

  public ClusterKey key() {
    return key;
  }

  /** The configured seeds, without this node. */
  public static List<Address> seeds(NodeConfig config) {
    return config.cluster().seeds().stream()
        .filter(seed -> seed.port() != config.client().port() || !seed.host().equals(config.bind()))
        .map(seed -> new Address(seed.host(), seed.peerPort())).toList();
  }

  /**
   * Gets the key that the other nodes demand. Blocks for some seconds at most.
   *
   * @return why this node cannot get it, or why the seeds of a node that is to join do not talk to it
   */
  public Optional<String> findKey(StartEffect.Ask ask, boolean isRunning) {
    if (ask.self().isPresent()) {
      return isRunning ? Optional.empty() : search.beginAsMember(ask.self().get(), ask.members());
    }
    return isRunning ? search.askAsNew(ask.nodes()).or(this::mismatch) : search.beginAsNew(ask.nodes());
  }

  private Optional<String> mismatch() {
    return ending.stream().filter(any -> config.topology().join()).findFirst()
        .map(node -> node + " ends each connection. Either its torc.cluster.name is not " + config.cluster().name()
            + ", or the settings torc.tls.peers and the certificates of both nodes do not fit");
  }

  /** Asks all nodes at once for their state. Blocks for at most five seconds, and leaves later answers out. */
  public Answers ask(List<Address> nodes) {
    var questions = nodes.stream().<Callable<Optional<Answer>>>map(node -> () -> ask(node)).toList();
    ending.clear();
    var answers = AtOnce.results(questions, ALL_MILLIS).stream().flatMap(Optional::stream).toList();
    if (!answers.isEmpty()) {
      ending.clear();
    }
    return new Answers(answers);
  }

  private Optional<Answer> ask(Address node) {
    try {
      var answer = call.ask(node, new StateRequest(config.cluster().name(), Format.CURRENT).encode(),
          PeerCall.PROBE_MILLIS);
      if (answer.isEmpty()) {
        ending.add(node);
      }
      return answer.flatMap(bytes -> read(node, bytes));
    } catch (IOException | MalformedException unreached) {
      if (isEnding(unreached)) {
        ending.add(node);
      }
      LOG.debug("{} did not answer which members it knows: {}", node, unreached.toString());
      return Optional.empty();
    }
  }

  private Optional<Answer> read(Address node, byte[] answer) {
    var message = GossipCodec.decode(answer);
    if (!GossipCodec.isTooOld(answer, message)) {
      tooOld.remove(node);
    } else if (tooOld.add(node)) {
      LOG.warn("this node cannot work with {}: {}", node, Format.TOO_OLD);
    }
    return message instanceof GossipMessage.State state ? Optional.of(new Answer(node, state)) : Optional.empty();
  }

  /** Whether the other node has accepted the connection, and then ended it. */
  private static boolean isEnding(Exception cause) {
    return cause instanceof SSLException || cause instanceof SocketException
        && String.valueOf(cause.getMessage()).matches("Connection reset.*|Broken pipe.*");
  }

  /** Blocks. Empty if the node does not answer. A node that keeps ending the connection refuses the request. */
  public Optional<JoinRequest.Answer> join(Address node, Member self) {
    if (tooOld.contains(node)) {
      return Optional.of(JoinRequest.Answer.refused(node + " cannot take this node in: " + Format.TOO_OLD));
    }
    var request = new JoinRequest(config.cluster().name(), self, config.topology().replaces(), false);
    try {
      var answer = call.ask(node, request.encode(), JOIN_MILLIS).map(JoinRequest.Answer::decode);
      answer.flatMap(JoinRequest.Answer::state).ifPresent(state -> LOG.info(
          "{} has taken this node into the cluster of {} nodes; its part of the data follows", node,
          state.entries().size()));
      return answer.or(() -> ended(node));
    } catch (ConnectException | SocketTimeoutException | MalformedException | NoProofException unreached) {
      LOG.debug("{} did not answer whether this node may join: {}", node, unreached.toString());
      return Optional.empty();
    } catch (SocketException | SSLException refused) {
      LOG.debug("{} ended the connection", node, refused);
      return ended(node);
    } catch (IOException unreached) {
      LOG.debug("{} did not answer whether this node may join: {}", node, unreached.toString());
      return Optional.empty();
    }
  }

  private Optional<JoinRequest.Answer> ended(Address node) {
    if (endedJoins.merge(node, 1, Integer::sum) < ENDED_JOINS) {
      return Optional.empty();
    }
    return Optional.of(JoinRequest.Answer.refused(node + " ended the connection before its answer. Start this node"
        + " again"));
  }

  /** Returns at once. */
  public void send(Address node, MembershipNotice notice) {
    Thread.ofVirtual().name("torc-membership-notice").start(() -> {
      try {
        search.tell(node, notice.encode());
      } catch (IOException | MalformedException unreached) {
        LOG.debug("{} has not taken a membership notice: {}", node, unreached.toString());
      }
    });
  }
}
