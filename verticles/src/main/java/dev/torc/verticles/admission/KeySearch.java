package dev.torc.verticles.admission;

import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.admission.PeerCall.NoProofException;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.security.Handshake.Demand;
import dev.torc.verticles.security.Handshake.Purpose;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.security.RefusalLog;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster key for a node that is new, or whose directory lacks it. The node logs in at other nodes as an
 * administrator. All methods block.
 *
 * <p>
 * A new node demands a key from its start if it has a password or a secret, or if the protected mode has other machines
 * to refuse. Without a secret, each founder draws a provisional key. At each login both founders keep the lower one, so
 * all come to the same key.
 *
 * <p>
 * A running cluster may not demand a key yet, such as one in which a member lacks it. If a seed is a member of such a
 * cluster, a new node drops its provisional key. A node that has had the key of a cluster never does that.
 */
public final class KeySearch {
  static final String HOW_TO_LOG_IN = "Give this node the password of an administrator, in REDISCLI_AUTH (with --user,"
      + " unless it is default) or in torc.requirepass";
  private static final Logger LOG = LoggerFactory.getLogger(KeySearch.class);
  private static final int LOGIN_MILLIS = 5_000;

  private final RefusalLog warnings = new RefusalLog(LOG);
  private final NodeConfig config;
  private final ClusterKey key;
  private final PeerCall call;
  /** The id of the cluster of a member that looks for its key. */
  private volatile long founders;

  private enum Kind {
    /** No answer, or a founder that agrees with this node. */
    SILENT,
    /** A member of a cluster that demands no key. */
    OPEN,
    /** A member of a closed cluster, as is the next one. */
    ADMITS,
    REFUSES,
    /** A founder whose settings do not fit those of this node. One of the two may be started again. */
    DIFFERS
  }

  private record Found(Kind kind, String text) {
    private static final Found SILENT = new Found(Kind.SILENT, "");
    private static final Found ADMITS = new Found(Kind.ADMITS, "");
  }

  public KeySearch(NodeConfig config, ClusterKey key) {
    this.config = config;
    this.key = key;
    this.call = new PeerCall(config.peer(), key);
  }

  /** Whether the configuration alone makes a cluster demand its key. */
  public static boolean isGuarded(NodeConfig config) {
    return config.tls().secrets().isPresent() || config.access().isProtected() && config.machine().isExposed()
        || Credential.isNeeded(config.access().table());
  }

  /** Runs before a node that is no member talks to others. Returns why the cluster of its seeds refuses it. */
  public Optional<String> beginAsNew(List<Address> seeds) {
    // A backup may bring passwords. So its founders agree on a key before they have its data.
    if (!isGuarded(config) && !config.restores()) {
      key.open();
    } else if (key.stage() != Stage.CLOSED && key.hasSecret()) {
      key.useSecret(Stage.PROVISIONAL);
    } else if (key.stage() == Stage.OPEN || key.stage() == Stage.PROVISIONAL && key.made().isEmpty()) {
      key.take(ClusterKey.drawn(), Stage.PROVISIONAL);
    }
    return askAsNew(seeds);
  }

  /** To be repeated until the node is a member, because the seeds may start later. Returns why they refuse it. */
  public Optional<String> askAsNew(List<Address> seeds) {
    var found = ask(seeds, false);
    found.stream().filter(it -> it.kind == Kind.DIFFERS).forEach(it -> warnings.warn(it.text));
    var open = found.stream().filter(it -> it.kind == Kind.OPEN).findFirst();
    if (open.isPresent() && key.stage() == Stage.PROVISIONAL) {
      // With TLS, the members may have the same secret, and wait until all of them have it.
      if (key.hasSecret() && config.peer().tls().mode() == PeerTls.Mode.NO) {
        return Optional.of(open.get().text + ", but this node has a torc.cluster.secret. Give it to the members first");
      }
      LOG.info("{}, so this node begins without one", open.get().text);
      key.open();
    }
    return refusal(found);
  }

  /**
   * Runs before a member talks to others. Returns why it cannot start.
   *
   * @param self its entry at its last stop
   */
  public Optional<String> beginAsMember(Member self, List<Member> members) {
    var others = members.stream().filter(it -> !it.id().equals(self.id()) && it.state() != MemberState.LEFT)
        .map(it -> new Address(it.host(), it.peerPort())).toList();
    founders = self.founders();
    if (key.isOutdated()) {
      // The directory may be a copy from before the renewal of the key. A refusal may come from another cluster.
      ask(others, true);
    }
    var refusal = key.own().isEmpty() ? refusal(ask(others, true)) : Optional.<String>empty();
    if (refusal.isPresent() || !self.access().key().isClosed()) {
      return refusal;
    }
    if (key.own().isPresent()) {
      key.close();
    } else if (others.isEmpty()) {
      key.take(ClusterKey.drawn(), Stage.CLOSED);
    } else {
      return Optional.of(config.data().resolve(ClusterKey.FILE) + " is missing, and no other member answers. Start"
          + " another member first, or copy this file from one, or set torc.cluster.secret on all nodes");
    }
    return Optional.empty();
  }

  /**
   * Sends a message to a node that may have the key of another cluster. This node then logs in there, and keeps its own
   * key.
   */
  public void tell(Address node, byte[] message) throws IOException {
    if (call.askOpenly(node, stateRequest(), PeerCall.PROBE_MILLIS).flatMap(Demand::in).isEmpty()) {
      call.askOpenly(node, message, PeerCall.PROBE_MILLIS);
      return;
    }
    try {
      call.askWithKey(node, message, LOGIN_MILLIS);
    } catch (NoProofException other) {
      for (var login : logins(node, false)) {
        var answer = logIn(node, login, "").filter(it -> it.refusal().isEmpty());
        if (answer.isPresent()) {
          call.askSealed(node, Purpose.CALL, "", answer.get().key(), message, LOGIN_MILLIS);
          return;
        }
      }
    }
  }

  private static Optional<String> refusal(List<Found> found) {
    return found.stream().anyMatch(it -> it.kind == Kind.ADMITS || it.kind == Kind.OPEN)
        ? Optional.empty()
        : found.stream().filter(it -> it.kind == Kind.REFUSES).map(Found::text).findFirst();
  }

  private List<Found> ask(Collection<Address> nodes, boolean isMember) {
    return AtOnce.results(nodes.stream().distinct().<Callable<Found>>map(node -> () -> ask(node, isMember)).toList(),
        LOGIN_MILLIS);
  }

  private Found ask(Address node, boolean isMember) {
    try {
      var answer = call.askOpenly(node, stateRequest(), PeerCall.PROBE_MILLIS);
      var demand = answer.flatMap(Demand::in);
      if (demand.isEmpty()) {
        return answer.map(state -> withoutDemand(node, state)).orElse(Found.SILENT);
      }
      var refusal = enter(node, isMember);
      boolean isOfMember = demand.get() == Demand.OF_MEMBER;
      return refusal
          .map(why -> new Found(isOfMember ? Kind.REFUSES : Kind.DIFFERS, node + " demands the cluster key: " + why))
          .orElse(isOfMember ? Found.ADMITS : Found.SILENT);
    } catch (IOException | MalformedException unreached) {
      LOG.debug("{} did not answer whether it demands the cluster key: {}", node, unreached.toString());
      return Found.SILENT;
    }
  }

  private byte[] stateRequest() {
    return new StateRequest(config.cluster().name(), Format.SIXTH).encode();
  }

  private Found withoutDemand(Address node, byte[] answer) {
    var entries = GossipCodec.decode(answer) instanceof GossipMessage.State state ? state.entries() : List.<Member>of();
    if (entries.stream().anyMatch(member -> member.founders() != 0)) {
      return new Found(Kind.OPEN, "the cluster of " + node + " demands no key yet");
    }
    // A member that starts has only its own entry at first, and has had an earlier generation.
    return key.isDemanded() && !entries.isEmpty() && entries.stream().allMatch(member -> member.generation() <= 1)
        ? new Found(Kind.DIFFERS, node + " founds a cluster without a password or a secret, unlike this node. All"
            + " founders need the same torc.requirepass, torc.users or torc.cluster.secret")
        : Found.SILENT;
  }

  /** Returns why this node cannot prove the key to the other one. */
  private Optional<String> enter(Address node, boolean isMember) throws IOException {
    if (key.hasSecret()) {
      return isProved(node) ? Optional.empty() : Optional.of("it does not have the torc.cluster.secret of this node");
    }
    boolean isClosed = key.stage() == Stage.CLOSED;
    if (isClosed && isProved(node)) {
      return Optional.empty();
    }
    var refusal = Optional.<String>empty();
    var logins = logins(node, isMember);
    for (var login : logins) {
      var answer = logIn(node, login, isMember ? "" : offered(login));
      if (answer.isPresent() && answer.get().refusal().isEmpty()) {
        if (isMember && !isOfOwnCluster(node, answer.get().key())) {
          throw new IOException("it belongs to another cluster");
        }
        take(answer.get(), node, login, isMember);
        return Optional.empty();
      }
      refusal = refusal.or(() -> answer.map(KeyRequest.Answer::refusal));
    }
    // The cluster may have formed a moment ago, with this node, and now asks for more than a hash.
    if (key.stage() == Stage.PROVISIONAL && isProved(node)) {
      return Optional.empty();
    }
    if (logins.isEmpty() && !isMember && config.access().isProtected()) {
      return Optional.of("this node has no password, so torc.protected-mode keeps it from other machines. Give all"
          + " nodes the same torc.requirepass or torc.cluster.secret. A running cluster gets a password by CONFIG SET"
          + " requirepass");
    }
    var failure = logins.stream().filter(login -> !login.hash().isEmpty()).findFirst()
        .map(login -> "the password of " + login + " is wrong").orElse("this node has no password");
    return refusal.or(() -> Optional.of(
        failure + ". " + HOW_TO_LOG_IN + ". If the cluster has a torc.cluster.secret, give it that instead"));
  }

  /**
   * A login without a password does not prove which node answers. So a member, which has data to lose, does not try it.
   * The protected mode tries it only on its own machine.
   */
  private List<Credential> logins(Address node, boolean isMember) throws IOException {
    boolean needsPassword = isMember
        || config.access().isProtected() && !config.machine().has(node.host());
    return config.access().logins().stream().filter(login -> !needsPassword || !login.hash().isEmpty()).toList();
  }

  private boolean isProved(Address node) throws IOException {
    try {
      return call.askWithKey(node, stateRequest(), LOGIN_MILLIS).isPresent();
    } catch (NoProofException other) {
      return false;
    }
  }

  /** Nodes that have started without their volumes may have founded another cluster with the same password. */
  private boolean isOfOwnCluster(Address node, String theirKey) throws IOException {
    return call.askSealed(node, Purpose.CALL, "", theirKey, stateRequest(), LOGIN_MILLIS).map(GossipCodec::decode)
        .filter(it -> it instanceof GossipMessage.State state
            && state.entries().stream().anyMatch(member -> member.founders() == founders))
        .isPresent();
  }

  private String offered(Credential login) {
    return key.made()
        .filter(it -> !config.topology().join() && (key.stage() == Stage.PROVISIONAL || !login.hash().isEmpty()))
        .orElse("");
  }

  /** Empty if the other node does not know this password. */
  private Optional<KeyRequest.Answer> logIn(Address node, Credential login, String offered) throws IOException {
    var request = new KeyRequest(config.cluster().name(), login.password(), offered);
    try {
      return Optional.of(KeyRequest.Answer.decode(
          call.askSealed(node, Purpose.LOGIN, login.user(), login.hash(), request.encode(), LOGIN_MILLIS)
              .orElseThrow(() -> new IOException("the connection was closed"))));
    } catch (NoProofException wrong) {
      return Optional.empty();
    }
  }

  private void take(KeyRequest.Answer answer, Address node, Credential login, boolean isMember) {
    if (answer.isFinal()) {
      key.take(answer.key(), Stage.CLOSED);
      LOG.info("this node has logged in at {} as {}, and has the cluster key now", node, login);
    } else if (!isMember) {
      key.take(Stage.OPEN, answer.key(), Stage.PROVISIONAL);
      key.takeIfLower(answer.key());
    }
  }
}
