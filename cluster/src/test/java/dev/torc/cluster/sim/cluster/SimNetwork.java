package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.wire.PeerCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The network between the nodes. It loses, duplicates and delays messages. Some arrive so late that the process which
 * sent them no longer exists.
 *
 * <p>
 * A link that is cut loses its messages, a clogged one holds them back. Several faults may affect a link at once. It
 * works again when all of them have ended. Each message passes through its binary form.
 */
public final class SimNetwork {

  /**
   * @param from the machine of the sender
   * @param sentWallMillis the clock of the sender when it sent the message, for the checks
   */
  public record Envelope(int from, NodeId sender, NodeId to, PeerMessage message, long sentWallMillis) {}

  /** A message that a clogged link holds back. */
  private record Held(Envelope envelope, int to) {}

  /** The delay of a message that is lost. */
  public static final long LOST = -1;

  private final SimCluster cluster;
  private final int[][] cuts;
  private final int[][] clogs;
  private final List<Held> held = new ArrayList<>();
  private double loss;
  private double tail;
  private ToLongFunction<Envelope> hiddenMillis = envelope -> 0;
  private int withoutDatagrams = -1;

  SimNetwork(SimCluster cluster, SimConfig config) {
    this.cluster = cluster;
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

  /** Whether no gossip passes from one node to the other now. */
  boolean isSilent(int from, int to) {
    return cuts[from][to] > 0 || clogs[from][to] > 0 || from == withoutDatagrams || to == withoutDatagrams;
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
    }
    letGo();
    loss = 0;
    tail = 0;
  }

  private void letGo() {
    for (var it : List.copyOf(held)) {
      if (clogs[it.envelope.from][it.to] == 0) {
        held.remove(it);
        cluster.kernel().after(cluster.kernel().between(0, 20), () -> arrive(it.envelope, it.to));
      }
    }
  }

  void send(SimNode from, NodeId receiver, PeerMessage message) {
    var kernel = cluster.kernel();
    int to = cluster.indexOf(receiver);
    var envelope = new Envelope(from.index(), from.id(), receiver, transferred(message), from.moment().wallMillis());
    boolean mayDouble = true;
    for (var part : parts(message)) {
      mayDouble &= !(part instanceof PeerMessage.Forward);
    }
    int copies = kernel.happens(loss) ? 0 : mayDouble && kernel.happens(cluster.config().doubled()) ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      long moreMillis = hiddenMillis.applyAsLong(envelope);
      if (cuts[from.index()][to] == 0 && moreMillis != LOST) {
        kernel.after(delay() + moreMillis, () -> arrive(envelope, to));
      }
    }
  }

  /** Topologies are large and immutable, so they are passed on as they are. */
  private static PeerMessage transferred(PeerMessage message) {
    return message instanceof PeerMessage.OfTopology ? message : PeerCodec.decode(PeerCodec.encode(message));
  }

  private void arrive(Envelope envelope, int to) {
    if (clogs[envelope.from()][to] > 0) {
      held.add(new Held(envelope, to));
    } else if (cuts[envelope.from()][to] == 0) {
      cluster.node(to).onArrival(envelope);
    }
  }

  private long delay() {
    var kernel = cluster.kernel();
    if (kernel.happens(tail)) {
      return kernel.happens(0.3) ? kernel.between(1_000, 9_000) : kernel.between(20, 1_000);
    }
    return kernel.between(1, 6);
  }
}
