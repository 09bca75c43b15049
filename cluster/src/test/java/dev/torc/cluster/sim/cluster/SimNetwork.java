package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The network between the nodes. It loses, duplicates and delays messages. Some arrive so late that the process which
 * sent them no longer exists.
 *
 * <p>
 * A link that is cut loses its messages, a clogged one holds them back. Several faults may affect a link at once. It
 * works again when all of them have ended. Each message passes through its binary form.
 *
 * <p>
 * Each event loop has a link to each peer, for its requests and their answers. Only faults change the order on a link.
 * A message takes 1 to 6 ms, so those of different links pass each other. The links between two nodes that were given a
 * distance share a {@link Wire} in each direction.
 */
public final class SimNetwork {

  /**
   * @param from the machine of the sender
   * @param loop the event loop that has opened the link: one of the sender, or for an answer one of the receiver
   * @param sentWallMillis the clock of the sender when it sent the message, for the checks
   */
  public record Envelope(int from, int loop, NodeId sender, NodeId to, PeerMessage message, long sentWallMillis) {}

  /** A message that a clogged link holds back. */
  private record Held(Envelope envelope, int to) {}

  /** One direction of a link. */
  private static final class Direction {
    private final RandomStream random;
    private long lastArrivalMillis;

    private Direction(RandomStream random) {
      this.random = random;
    }

    private long nextDelayMillis(long now) {
      lastArrivalMillis = Math.max(lastArrivalMillis, now + random.between(1, 6));
      return lastArrivalMillis - now;
    }
  }

  /** The delay of a message that is lost. */
  public static final long LOST = -1;

  // A fault of connections sees a ping as a request, and its pong as an answer.
  private static final PeerMessage PING = new PeerMessage.Perform(0, 0, 0, new DiskStep.Raise(false));
  private static final PeerMessage PONG = new PeerMessage.Performed(0, 0,
      new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "pong"));
  private static final int PING_BYTES = 8;

  private final SimCluster cluster;
  private final Wire[][] wires;
  private final Direction[][][] directions;
  private long idleTimeoutMillis = Long.MAX_VALUE;
  private final int[][] cuts;
  private final int[][] clogs;
  private final List<Held> held = new ArrayList<>();
  private long lateUntilMillis;
  private double loss;
  private double tail;
  private ToLongFunction<Envelope> hiddenMillis = envelope -> 0;
  private boolean ignoresDistances;
  private boolean ignoresTail;
  private int withoutDatagrams = -1;

  SimNetwork(SimCluster cluster, SimConfig config) {
    this.cluster = cluster;
    this.wires = new Wire[config.nodes()][config.nodes()];
    this.directions = new Direction[config.nodes()][config.nodes()][2 * Threads.MAX_LOOPS];
    this.cuts = new int[config.nodes()][config.nodes()];
    this.clogs = new int[config.nodes()][config.nodes()];
    this.loss = config.loss();
    this.tail = config.tail();
  }

  public static List<PeerMessage.Single> parts(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Single single -> List.of(single);
      case PeerMessage.Together together -> together.parts();
      case PeerMessage.Notice other -> throw new AssertionError(other);
    };
  }

  /** Whether the message is a request. All parts of a message are requests, or all are answers. */
  public static boolean isAsk(PeerMessage message) {
    return parts(message).getFirst() instanceof PeerMessage.Ask;
  }

  static boolean isAnswer(PeerMessage message) {
    var first = parts(message).getFirst();
    return first instanceof PeerMessage.Performed || first instanceof PeerMessage.Forwarded;
  }

  /**
   * Gives two nodes a distance, also while they run.
   *
   * @param megabits per second in each direction; 0 for no limit
   */
  public void setDistance(int one, int other, long roundTripMillis, long megabits) {
    wire(Math.min(one, other), Math.max(one, other)).set(Math.ceilDiv(roundTripMillis, 2), megabits);
    wire(Math.max(one, other), Math.min(one, other)).set(roundTripMillis / 2, megabits);
  }

  /** The round trips of a node take this much longer than its distances. */
  public void setDetour(int node, long millis) {
    IntStream.range(0, wires.length).filter(peer -> peer != node).forEach(peer -> {
      wire(node, peer).setDetour(Math.ceilDiv(millis, 2));
      wire(peer, node).setDetour(millis / 2);
    });
  }

  /** Whether a message that a fault has delayed is still on its way. */
  public boolean hasLateMessages() {
    return cluster.kernel().now() <= lateUntilMillis;
  }

  public boolean hasDistances() {
    return Stream.of(wires).flatMap(Stream::of).anyMatch(Objects::nonNull);
  }

  private Wire wire(int from, int to) {
    if (wires[from][to] == null) {
      wires[from][to] = new Wire(cluster.kernel());
    }
    return wires[from][to];
  }

  /** While this is set, messages travel as between nodes without a distance. Pings keep theirs. */
  public void ignoreDistances(boolean ignores) {
    ignoresDistances = ignores;
  }

  /** While this is set, no message has one of the rare long delays. */
  public void ignoreTail(boolean ignores) {
    ignoresTail = ignores;
  }

  /** The delay in one direction; 0 if the nodes were given no distance. */
  public long delayMillis(int from, int to) {
    return wires[from][to] == null ? 0 : wires[from][to].delayMillis();
  }

  /**
   * A firewall forgets the open connections between two nodes, without a packet to either. Gossip and new ones pass.
   */
  public void forgetConnections(int one, int other) {
    Stream.concat(cluster.node(one).links(other), cluster.node(other).links(one))
        .forEach(link -> link.setForgotten(true));
  }

  /** From now on a firewall forgets each connection that is idle for longer. */
  public void forgetIdleConnections(long afterMillis) {
    idleTimeoutMillis = afterMillis;
  }

  long idleTimeoutMillis() {
    return idleTimeoutMillis;
  }

  /** Whether no gossip passes from one node to the other now. */
  boolean isSilent(int from, int to) {
    return isBlocked(from, to) || from == withoutDatagrams || to == withoutDatagrams;
  }

  /** The node's gossip is lost, and its connections work. */
  public void dropDatagrams(int node) {
    withoutDatagrams = node;
  }

  /** Delays messages further, while gossip passes. So no node counts as down for it. */
  public void disturbConnections(ToLongFunction<Envelope> millis) {
    hiddenMillis = millis;
  }

  public void cut(int from, int to) {
    cuts[from][to]++;
  }

  public void mend(int from, int to) {
    cuts[from][to] = Math.max(0, cuts[from][to] - 1);
  }

  public void clog(int from, int to) {
    clogs[from][to]++;
  }

  public void unclog(int from, int to) {
    clogs[from][to] = Math.max(0, clogs[from][to] - 1);
    letGo();
  }

  public void heal() {
    for (int from = 0; from < cuts.length; from++) {
      Arrays.fill(cuts[from], 0);
      Arrays.fill(clogs[from], 0);
      IntStream.range(0, cuts.length).boxed().flatMap(cluster.node(from)::links)
          .forEach(link -> link.setForgotten(false));
    }
    letGo();
    loss = 0;
    tail = 0;
  }

  /** Ends {@link #dropDatagrams} and {@link #disturbConnections}. */
  public void endDisturbances() {
    withoutDatagrams = -1;
    hiddenMillis = envelope -> 0;
  }

  private void letGo() {
    for (var it : List.copyOf(held)) {
      if (clogs[it.envelope.from][it.to] == 0) {
        held.remove(it);
        cluster.kernel().after(direction(it.envelope, it.to).random.between(0, 20), () -> arrive(it.envelope, it.to));
      }
    }
  }

  private Direction direction(Envelope envelope, int to) {
    return direction(envelope.from(), to, envelope.loop(), isAnswer(envelope.message()));
  }

  private Direction direction(int from, int to, int loop, boolean isAnswer) {
    var all = directions[from][to];
    int number = 2 * loop + (isAnswer ? 1 : 0);
    if (all[number] == null) {
      all[number] = new Direction(cluster.kernel().stream("link " + from + " " + to, number));
    }
    return all[number];
  }

  /** A notice has no answer, and reaches its node late or never. */
  void sendNotice(SimNode from, SimNode to, Runnable arrival) {
    var random = direction(from.index(), to.index(), 0, false).random;
    if (!random.happens(cluster.config().loss())) {
      cluster.kernel().after(delayMillis(from.index(), to.index()) + (cluster.isExact() ? 0 : random.between(1, 20)),
          () -> to.whenAwake(arrival));
    }
  }

  void send(SimNode from, int loop, NodeId receiver, PeerMessage message) {
    int to = cluster.indexOf(receiver);
    // Topologies are large and immutable, so they are passed on as they are.
    var encoded = message instanceof PeerMessage.OfTopology ? new byte[0] : PeerCodec.encode(message);
    var envelope = new Envelope(from.index(), loop, from.id(), receiver,
        encoded.length == 0 ? message : PeerCodec.decode(encoded), from.moment().wallMillis());
    boolean mayDouble = true;
    for (var part : parts(message)) {
      mayDouble &= !(part instanceof PeerMessage.Forward);
    }
    var random = direction(envelope, to).random;
    int copies = random.happens(loss) ? 0 : mayDouble && random.happens(cluster.config().doubled()) ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      long moreMillis = hiddenMillis.applyAsLong(envelope);
      if (cuts[from.index()][to] == 0 && moreMillis != LOST) {
        carry(envelope, to, encoded.length, moreMillis);
      }
    }
  }

  private void carry(Envelope envelope, int to, int bytes, long moreMillis) {
    var kernel = cluster.kernel();
    var wire = ignoresDistances ? null : wires[envelope.from()][to];
    var direction = direction(envelope, to);
    long lateMillis = moreMillis + (!ignoresTail && direction.random.happens(tail) ? tailMillis(direction.random) : 0);
    if (lateMillis > 0) {
      lateUntilMillis = Math.max(lateUntilMillis, kernel.now() + delayMillis(envelope.from(), to) + lateMillis);
    }
    Runnable arrival = () -> arrive(envelope, to);
    if (wire == null) {
      kernel.after(direction.nextDelayMillis(kernel.now()) + lateMillis, arrival);
    } else {
      wire.carry(bytes, () -> onBytes(envelope, to), after(lateMillis, arrival));
    }
  }

  private Runnable after(long millis, Runnable arrival) {
    return millis == 0 ? arrival : () -> cluster.kernel().after(millis, arrival);
  }

  private void onBytes(Envelope envelope, int to) {
    if (!isBlocked(envelope.from(), to) && isAnswer(envelope.message())) {
      cluster.node(to).inbox().onBytes(envelope);
    }
  }

  private boolean isBlocked(int from, int to) {
    return cuts[from][to] > 0 || clogs[from][to] > 0;
  }

  /** Carries a ping or a pong. Returns false if a fault drops it. */
  boolean signal(SimNode from, SimNode to, int loop, boolean isPing, Runnable arrival) {
    var envelope = new Envelope(from.index(), loop, from.id(), to.id(), isPing ? PING : PONG, 0);
    long moreMillis = hiddenMillis.applyAsLong(envelope);
    if (moreMillis == LOST || isBlocked(from.index(), to.index())) {
      return false;
    }
    if (wires[from.index()][to.index()] instanceof Wire wire) {
      wire.carry(PING_BYTES, () -> {}, after(moreMillis, arrival));
    } else {
      var kernel = cluster.kernel();
      kernel.after(direction(envelope, to.index()).nextDelayMillis(kernel.now()) + moreMillis, arrival);
    }
    return true;
  }

  private void arrive(Envelope envelope, int to) {
    if (clogs[envelope.from()][to] > 0) {
      held.add(new Held(envelope, to));
    } else if (cuts[envelope.from()][to] == 0) {
      cluster.node(to).inbox().onArrival(envelope);
    }
  }

  private static long tailMillis(RandomStream random) {
    return random.happens(0.3) ? random.between(1_000, 9_000) : random.between(20, 1_000);
  }
}
