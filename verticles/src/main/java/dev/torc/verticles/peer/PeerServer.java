package dev.torc.verticles.peer;

import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.PeerEvents;
import dev.torc.verticles.security.Handshake;
import dev.torc.verticles.security.Handshake.Purpose;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of other nodes for one event loop, and passes their requests to its coordinator. If this node
 * demands the cluster key, it reads nothing from a connection but the proof, and answers nothing but that demand.
 */
public final class PeerServer {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
  /** A connection without a hello by then is closed. */
  static final long HELLO_MILLIS = 5_000;
  private static final byte[] REFUSAL = new byte[0];
  /** The origin of a connection that belongs to no peer. */
  private static final long NO_PEER = -1;
  /** Connections without a hello share the node's open files with the database. All members may connect at once. */
  private static final int MOST_UNKNOWN = 64;
  private static final int UNKNOWN_PER_MEMBER = 8;

  private final SequencedSet<FrameSocket> unknown = new LinkedHashSet<>();
  private final Vertx vertx;
  private final NetServer server;
  private final PeerHello hello;
  private final PeerSettings settings;
  private final NodeMemory memory;
  private final PeerEvents machines;
  private final LoopTurn turn;
  private final PeerLinks links;
  private final Joins joins;
  private final Predicate<NetSocket> needsPassword;
  private Consumer<MembershipNotice> notices = notice -> {};
  private BooleanSupplier isInDoubt = () -> false;
  private Predicate<SocketAddress> isStranger = address -> false;

  /** Takes new nodes into the cluster. */
  public interface Joins {
    /** @param isWaiting whether the new node still waits for the answer; from any thread */
    void ask(JoinRequest request, BooleanSupplier isWaiting, Consumer<JoinRequest.Answer> answer);
  }

  /** @param needsPassword whether the protected mode refuses a login without a password on a connection */
  public PeerServer(Vertx vertx, PeerHello hello, PeerSettings settings, NodeMemory memory, PeerEvents machines,
      LoopTurn turn, PeerLinks links, Joins joins, Predicate<NetSocket> needsPassword) {
    this.needsPassword = needsPassword;
    this.joins = joins;
    this.server = vertx.createNetServer(new NetServerOptions().setTcpNoDelay(true).setTcpKeepAlive(true))
        .connectHandler(this::onConnection);
    this.vertx = vertx;
    this.hello = hello;
    this.settings = settings;
    this.memory = memory;
    this.machines = machines;
    this.turn = turn;
    this.links = links;
  }

  /** The receiver gets each notice that has the proof which this node demands. */
  public void onMembershipNotice(Consumer<MembershipNotice> receiver) {
    notices = receiver;
  }

  /**
   * Links and joins are refused while this holds. A peer may not have noticed the restart, and must not count an older
   * copy.
   */
  public void refuseLinksWhile(BooleanSupplier condition) {
    isInDoubt = condition;
  }

  /** These senders must prove the key even while this node does not demand it from all. */
  public void demandKeyFrom(Predicate<SocketAddress> strangers) {
    isStranger = strangers;
  }

  public Future<?> listen(int port, String host) {
    return server.listen(port, host);
  }

  public Future<Void> close() {
    return server.close();
  }

  private void onConnection(NetSocket socket) {
    settings.tls().accept(socket);
    unknown.add(new Incoming(socket).frames);
    if (unknown.size() > MOST_UNKNOWN + UNKNOWN_PER_MEMBER * links.memberCount()) {
      unknown.removeFirst().close();
    }
  }

  private final class Incoming {
    private final FrameSocket frames;
    private final IncomingProof proof;
    private final SocketAddress sender;
    private long origin;
    private int format;
    private boolean hasAsked;
    private boolean isOnNotice;

    private Incoming(NetSocket socket) {
      sender = socket.remoteAddress();
      frames = new FrameSocket(socket, turn, settings, memory, vertx.getOrCreateContext(), this::onMessage);
      proof = new IncomingProof(vertx, frames, links.key(),
          () -> links.desk(needsPassword.test(socket)));
      frames.onClose(() -> {
        unknown.remove(frames);
        links.closed(origin);
        proof.onClosed();
      });
      vertx.setTimer(HELLO_MILLIS, timer -> {
        if (origin == 0) {
          frames.close();
        }
      });
    }

    private void onMessage(byte[] message) {
      if (hasAsked) {
        throw new MalformedException("a message behind the one question of a connection");
      } else if (!proof.isDone() && Handshake.begins(message)) {
        proof.onFrame(message);
      } else if (origin != 0) {
        machines.onPeerMessage(origin, PeerCodec.decode(message, format));
      } else if (proof.isFor(Purpose.LINK)) {
        greet(message);
      } else if (proof.isFor(Purpose.CALL)) {
        onQuestion(proof.question(message));
      } else if (proof.isDone()) {
        hasAsked = true;
        proof.onKeyRequest(proof.question(message));
      } else if (links.key().isDemanded() || isStranger.test(sender)) {
        if (!proof.demand()) {
          throw new MalformedException("it does not prove the cluster key");
        }
      } else if (StateRequest.begins(message) || JoinRequest.begins(message) || MembershipNotice.begins(message)) {
        onQuestion(message);
      } else {
        greet(message);
      }
    }

    private void onQuestion(byte[] question) {
      hasAsked = true;
      if (StateRequest.begins(question)) {
        tellState(StateRequest.decode(question));
      } else if (MembershipNotice.begins(question)) {
        Optional.of(MembershipNotice.decode(question)).filter(it -> it.cluster().equals(hello.cluster()))
            .ifPresent(notices);
        proof.answer(new byte[0]);
      } else {
        takeIn(JoinRequest.decode(question));
      }
    }

    private void greet(byte[] message) {
      var greeting = welcome(message);
      if (links.isStranger(greeting.node())) {
        // A node that has left connects until it learns that. A new one may connect before this node knows it.
        LOG.debug("refused the node {}, which is no member", greeting.node());
        hasAsked = true;
        frames.send(REFUSAL);
        return;
      }
      if (isInDoubt.getAsBoolean()) {
        frames.close();
        return;
      }
      var answer = hello.atMost(greeting.format());
      format = answer.format();
      origin = links.opened(greeting.node(), format, frames, this::demandKey);
      unknown.remove(frames);
      frames.onAccepted();
      frames.send(answer.encode());
    }

    /** A link from before this node closed proves the key while its requests go on, so that none of them fails. */
    private void demandKey() {
      if (isOnNotice || proof.isFor(Purpose.LINK)) {
        return;
      }
      isOnNotice = true;
      proof.demand();
      vertx.setTimer(HELLO_MILLIS, timer -> {
        if (!proof.isFor(Purpose.LINK)) {
          frames.close();
        }
      });
    }

    /** The asking node closes the connection. If it does not, the time limit for the hello ends it. */
    private void tellState(StateRequest request) {
      if (!request.cluster().equals(hello.cluster())) {
        throw new MalformedException("a node of another cluster");
      }
      proof.answer(GossipCodec.encode(links.state(), Math.min(request.format(), hello.format())));
    }

    /** The council may need longer than a connection has for its hello. */
    private void takeIn(JoinRequest request) {
      origin = NO_PEER;
      unknown.remove(frames);
      if (!request.cluster().equals(hello.cluster())) {
        proof.answer(JoinRequest.Answer.refused("this is the cluster " + hello.cluster() + ", not " + request.cluster()
            + " (torc.cluster.name)").encode());
        return;
      }
      if (isInDoubt.getAsBoolean()) {
        proof.answer(JoinRequest.Answer.LATER.encode());
        return;
      }
      joins.ask(request, frames::isOpen, answer -> proof.answer(answer.encode(request.newcomer().format())));
    }

    /** Reads the hello of a peer, and checks it. */
    private PeerHello welcome(byte[] message) {
      try {
        var greeting = PeerHello.decode(message);
        if (greeting.cluster().equals(hello.cluster())) {
          return greeting;
        }
      } catch (MalformedException other) {
        frames.send(REFUSAL);
        throw other;
      }
      frames.send(REFUSAL);
      throw new MalformedException("a node of another cluster");
    }
  }
}
