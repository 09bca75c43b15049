package dev.torc.verticles.peer;

import dev.torc.cluster.wire.GossipCodec;
import dev.torc.cluster.wire.JoinRequest;
import dev.torc.cluster.wire.MalformedException;
import dev.torc.cluster.wire.PeerCodec;
import dev.torc.cluster.wire.PeerHello;
import dev.torc.cluster.wire.StateRequest;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.PeerEvents;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the connections of other nodes for one event loop, and passes their requests to its coordinator. */
public final class PeerServer {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
  /** A connection without a hello by then is closed. */
  static final long HELLO_MILLIS = 5_000;
  private static final byte[] REFUSAL = new byte[0];
  /** The origin of a connection that belongs to no peer. */
  private static final long NO_PEER = -1;

  private final Vertx vertx;
  private final NetServer server;
  private final PeerHello hello;
  private final PeerSettings settings;
  private final NodeMemory memory;
  private final PeerEvents machines;
  private final LoopTurn turn;
  private final PeerLinks links;
  private final Joins joins;

  /** Takes new nodes into the cluster. */
  public interface Joins {
    /** @param isWaiting whether the new node still waits for the answer; from any thread */
    void ask(JoinRequest request, BooleanSupplier isWaiting, Consumer<JoinRequest.Answer> answer);
  }

  public PeerServer(Vertx vertx, PeerHello hello, PeerSettings settings, NodeMemory memory, PeerEvents machines,
      LoopTurn turn,
      PeerLinks links, Joins joins) {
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

  public Future<?> listen(int port, String host) {
    return server.listen(port, host);
  }

  public Future<Void> close() {
    return server.close();
  }

  private void onConnection(NetSocket socket) {
    settings.tls().accept(socket);
    new Incoming(socket);
  }

  private final class Incoming {
    private final FrameSocket frames;
    private long origin;
    private int format;

    private Incoming(NetSocket socket) {
      frames = new FrameSocket(socket, turn, settings, memory, vertx.getOrCreateContext(), this::onMessage);
      frames.onClose(() -> links.closed(origin));
      vertx.setTimer(HELLO_MILLIS, timer -> {
        if (origin == 0) {
          frames.close();
        }
      });
    }

    private void onMessage(byte[] message) {
      if (origin == NO_PEER) {
        throw new MalformedException("a message behind the request of a new node");
      } else if (origin != 0) {
        machines.onPeerMessage(origin, PeerCodec.decode(message, format));
      } else if (StateRequest.begins(message)) {
        tellState(StateRequest.decode(message));
      } else if (JoinRequest.begins(message)) {
        takeIn(JoinRequest.decode(message));
      } else {
        var greeting = welcome(message);
        var answer = hello.atMost(greeting.format());
        format = answer.format();
        origin = links.opened(greeting.node(), format, frames);
        frames.send(answer.encode());
      }
    }

    /** The asking node closes the connection. If it does not, the time limit for the hello ends it. */
    private void tellState(StateRequest request) {
      if (!request.cluster().equals(hello.cluster())) {
        throw new MalformedException("a node of another cluster");
      }
      frames.send(GossipCodec.encode(links.state(), Math.min(request.format(), hello.format())));
    }

    /** The council may need longer than a connection has for its hello. */
    private void takeIn(JoinRequest request) {
      origin = NO_PEER;
      if (!request.cluster().equals(hello.cluster())) {
        frames.send(JoinRequest.Answer.refused("this is the cluster " + hello.cluster() + ", not " + request.cluster()
            + " (torc.cluster.name)").encode());
        return;
      }
      joins.ask(request, frames::isOpen, answer -> frames.send(answer.encode(request.newcomer().format())));
    }

    /** Reads the hello of a peer, and checks it. */
    private PeerHello welcome(byte[] message) {
      try {
        var greeting = PeerHello.decode(message);
        if (greeting.cluster().equals(hello.cluster()) && !links.isStranger(greeting.node())) {
          return greeting;
        }
      } catch (MalformedException other) {
        LOG.debug("refused a peer: {}", other.getMessage());
      }
      frames.send(REFUSAL);
      throw new MalformedException("a node of another cluster, or of another version");
    }
  }
}
