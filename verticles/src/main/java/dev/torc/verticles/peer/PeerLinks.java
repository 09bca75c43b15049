package dev.torc.verticles.peer;

import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.admission.KeyDesk;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.PeerEvents;
import dev.torc.verticles.loop.Peers;
import dev.torc.verticles.security.ClusterKey;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * One event loop's links to all other nodes, and the connections on which their requests come. A peer is live while its
 * link is open and gossip hears it. For the coordinator, it is also live during the first attempt to open the link.
 * Otherwise a fallback would replace a healthy replica.
 */
public final class PeerLinks implements Peers {
  private static final StoreAnswer NO_ROOM = StoreAnswer.Failed.withoutRoom("peer.queue-limit");

  /** By then, a peer that runs has found its end of a silent connection dead, and has opened another one. */
  static final long FORGOTTEN_MICROS = 3 * LinkWatch.DEAD_AFTER_MICROS;

  private final Vertx vertx;
  /** This reference keeps the client open, because Vert.x closes a client that is garbage-collected. */
  private final NetClient client;
  private final PeerHello hello;
  private final PeerSettings settings;
  private final ClusterKey key;
  private final FailingLinks failing = new FailingLinks();
  private final NodeMemory memory;
  private final PeerEvents machines;
  private final LoopTurn turn;
  private final PeerEstimates estimates;
  private final TreeMap<NodeId, PeerLink> links = new TreeMap<>();
  private final TreeSet<NodeId> live = new TreeSet<>();
  /** The peers that are live only for the coordinator. */
  private final TreeSet<NodeId> opening = new TreeSet<>();
  /** The live peers that are about to stop. */
  private final TreeSet<NodeId> stopping = new TreeSet<>();
  private final TreeMap<Long, Origin> origins = new TreeMap<>();
  /** Each message is encoded here and then copied. */
  private final ByteWriter scratch = new ByteWriter(1024);
  private Supplier<KnownDisks> disks = () -> KnownDisks.NONE;
  private ClusterView view;
  private long nextOrigin;

  /**
   * The node at the other end of an incoming connection, and the format that it uses.
   *
   * @param demandKey has the connection prove the cluster key, unless it has done so
   */
  private record Origin(NodeId node, int format, FrameSocket socket, Runnable demandKey) {}

  public PeerLinks(Vertx vertx, PeerHello hello, PeerSettings settings, ClusterKey key, NodeMemory memory,
      PeerEvents machines, LoopTurn turn, PeerEstimates estimates) {
    this.key = key;
    this.vertx = vertx;
    var options = new NetClientOptions().setTcpNoDelay(true).setConnectTimeout(2000);
    settings.source().ifPresent(options::setLocalAddress);
    this.client = vertx.createNetClient(options);
    this.hello = hello;
    this.settings = settings;
    this.memory = memory;
    this.machines = machines;
    this.turn = turn;
    this.estimates = estimates;
  }

  /**
   * Opens links to the present members. A peer that can be reached again is tried at once, without the rest of its
   * pause.
   */
  public void onView(ClusterView newView) {
    var before = view;
    view = newView;
    dropStrangers();
    for (var member : view.members()) {
      boolean wanted = member.state() != MemberState.LEFT && !member.id().equals(hello.node())
          && !isStranger(member.id());
      var link = links.get(member.id());
      if (!wanted && link != null) {
        links.remove(member.id()).close();
      } else if (wanted && link != null) {
        link.onMember(member, before != null && !before.isAlive(member.id()) && view.isAlive(member.id()));
      } else if (wanted) {
        links.put(member.id(),
            new PeerLink(vertx, client, hello, settings, key, memory, machines, turn, estimates, this::written, member,
                () -> review(member.id())));
      }
      review(member.id());
    }
    if (key.isDemanded()) {
      List.copyOf(links.values()).forEach(PeerLink::onKeyDemanded);
      List.copyOf(origins.values()).forEach(origin -> origin.demandKey.run());
    }
  }

  /**
   * The peers that gossip hears, but whose links have failed for some seconds. Must be called every second.
   */
  public List<NodeId> unconnected() {
    return failing.look(view == null
        ? List.of()
        : view.members().stream().filter(it -> view.isAlive(it.id()) && links.containsKey(it.id())
            && links.get(it.id()).fails()).map(Member::digest)
            .toList());
  }

  ClusterKey key() {
    return key;
  }

  int memberCount() {
    return view == null ? 0 : view.members().size();
  }

  /** Empty before the first view. */
  Optional<KeyDesk> desk(boolean needsPassword) {
    return Optional.ofNullable(view)
        .map(it -> new KeyDesk(key, hello.cluster(), it.self(), it.members(), it.users(), needsPassword));
  }

  /** Whether the node is no member, or no longer. Its messages are refused, because it may still hold old records. */
  boolean isStranger(NodeId node) {
    return view != null && view.ring().topology()
        .filter(it -> it.epoch() > Topology.FIRST_EPOCH && !it.hasMember(node)).isPresent();
  }

  private void dropStrangers() {
    if (view.ring().epoch() == Topology.FIRST_EPOCH) {
      return;
    }
    var known = view.members().stream().map(Member::id).toList();
    for (var peer : List.copyOf(links.keySet())) {
      if (!known.contains(peer) || isStranger(peer)) {
        links.remove(peer).close();
        review(peer);
      }
    }
    origins.values().stream().filter(origin -> isStranger(origin.node)).toList()
        .forEach(origin -> origin.socket.close());
  }

  /**
   * Ends the incoming connections that are dead. A node that lost its power ends neither its connection nor an
   * incomplete message, whose memory would stay in use. Must be called every second.
   *
   * <p>
   * A connection brings pings, so it is dead if it brings no byte. One of a lost node ends sooner if it holds memory.
   * It remains while it moves data, because perhaps only gossip is lost.
   */
  public void hangUp() {
    for (var origin : List.copyOf(origins.values())) {
      if ((origin.socket.isStuck() && isAway(origin.node)) || origin.socket.quietMicros() > FORGOTTEN_MICROS) {
        origin.socket.abort();
      }
    }
  }

  /** False for a node that gossip has not heard yet. */
  private boolean isAway(NodeId node) {
    return view != null && view.member(node).isPresent() && !view.isAlive(node);
  }

  @Override
  public boolean send(NodeId to, PeerMessage message) {
    var link = links.get(to);
    return link != null && link.send(message);
  }

  @Override
  public void sendOrHold(NodeId to, PeerMessage.Single part, LongConsumer undelivered, LongPredicate isAwaited) {
    var link = links.get(to);
    if (link == null || !link.sendOrHold(part, undelivered, isAwaited)) {
      undelivered.accept(part.id());
    }
  }

  @Override
  public void sendBehind(NodeId to, PeerMessage message, LongConsumer undelivered) {
    var link = links.get(to);
    if (link == null || !link.sendBehind(message)) {
      send(to, message, undelivered);
    }
  }

  @Override
  public void onTick() {
    long micros = FrameSocket.micros();
    var now = turn.clock().now();
    for (var link : links.values()) {
      link.onTick(micros, now);
    }
    for (var origin : origins.values()) {
      origin.socket.onTick(micros, now);
    }
  }

  private boolean answersPings(NodeId peer) {
    return live.contains(peer) && !links.get(peer).isSilent();
  }

  @Override
  public void answer(long origin, PeerMessage message) {
    var from = origins.get(origin);
    if (from == null) {
      return;
    }
    var bytes = written(message, from.format);
    if ((isCopyOfSlots(message) && from.socket.sendBehind(bytes)) || from.socket.send(bytes)) {
      return;
    }
    switch (message) {
      case PeerMessage.Together together -> together.parts().forEach(part -> answer(origin, part));
      case PeerMessage.Single single -> answerNoRoom(from, single);
      case PeerMessage.Notice other -> throw new IllegalArgumentException("not an answer");
    }
  }

  private static boolean isCopyOfSlots(PeerMessage answer) {
    return answer instanceof PeerMessage.Together together
        ? isCopyOfSlots(together.parts().getFirst()) && together.parts().stream().allMatch(PeerLinks::isCopyOfSlots)
        : answer instanceof PeerMessage.Performed it && it.answer().content() instanceof SlotAnswer.Records;
  }

  /** Valid until the next call. */
  private ByteWriter written(PeerMessage message, int format) {
    scratch.inFormat(format).clear();
    PeerCodec.write(message, scratch);
    return scratch;
  }

  private void answerNoRoom(Origin from, PeerMessage.Single message) {
    boolean told = message instanceof PeerMessage.Performed answer
        && from.socket.send(written(new PeerMessage.Performed(answer.id(), answer.hlc(), NO_ROOM), from.format));
    if (!told) {
      from.socket.close();
    }
  }

  /** Bytes that wait to be sent to peers. */
  public long waitingBytes() {
    return links.values().stream().mapToLong(PeerLink::waitingBytes).sum();
  }

  /** @param stored what this node has stored of the disks of all members */
  public void report(Supplier<KnownDisks> stored) {
    disks = stored;
  }

  /** What this node knows of the members, as an answer to another node. */
  State state() {
    return view == null
        ? new State(hello.cluster(), List.of(), List.of())
        : new State(hello.cluster(), view.members(), view.health().suspicions(), view.ring().topology(),
            Optional.of(new DiskReport(hello.node(), disks.get())), view.policies().changes(),
            Optional.of(view.policies().configuredEntries()));
  }

  /** Whether the peer is connected and up. */
  public boolean isLive(NodeId peer) {
    return live.contains(peer);
  }

  /** Whether most members are away or silent. It is known seconds before gossip says so. */
  public boolean seemsCutOff() {
    return 2 * (1 + live.stream().filter(this::answersPings).count()) < links.size() + 1;
  }

  /** The number of peers that are connected and up. */
  public int live() {
    return live.size();
  }

  public int ready() {
    return (int) links.values().stream().filter(PeerLink::isReady).count();
  }

  public void close() {
    links.values().forEach(PeerLink::close);
    origins.values().forEach(origin -> origin.socket.close());
    client.close();
  }

  long opened(NodeId node, int format, FrameSocket socket, Runnable demandKey) {
    origins.put(++nextOrigin, new Origin(node, format, socket, demandKey));
    return nextOrigin;
  }

  void closed(long origin) {
    origins.remove(origin);
  }

  private void review(NodeId peer) {
    var link = links.get(peer);
    boolean isLive = link != null && link.isReady() && view.isAlive(peer);
    if (isLive && live.add(peer)) {
      opening.remove(peer);
      machines.onPeerUp(peer);
    } else if (!isLive && live.remove(peer)) {
      machines.onPeerDown(peer);
      if (link != null) {
        link.onDown();
      }
    }
    reviewOpening(peer, link);
    reviewStopping(peer, isLive && view.isStopping(peer));
  }

  /** The requests that have waited are undelivered, and not lost. So they may be sent to another replica. */
  private void reviewOpening(NodeId peer, PeerLink link) {
    boolean isOpening = link != null && link.isOpening() && view.isAlive(peer) && !view.isStopping(peer);
    if (isOpening && opening.add(peer)) {
      machines.onPeerOpening(peer);
    } else if (!isOpening && opening.remove(peer)) {
      if (link != null) {
        link.endOpening();
      }
      machines.onPeerDown(peer);
    }
  }

  /**
   * A node that starts again may be heard before its new entry arrives. The entry that this node has then still says
   * that the peer is stopping.
   */
  private void reviewStopping(NodeId peer, boolean isStopping) {
    if (isStopping && stopping.add(peer)) {
      machines.onPeerStopping(peer);
    } else if (!isStopping && stopping.remove(peer) && live.contains(peer)) {
      machines.onPeerUp(peer);
    }
  }
}
