package dev.torc.cluster.membership.copies;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Raises the number of this node's disk each second in which the node has written, and has its peers store it. So a
 * snapshot is recognised even if nothing was reaped. Only {@value #PEERS_AT_ONCE} peers get each number, in turn. So
 * the traffic does not grow with the cluster, and a node without writes sends nothing.
 *
 * <p>
 * The peers are the nodes that share slots with this one. When such a peer comes up, both exchange what they know of
 * all these nodes. So a node that was down or is new learns what it has missed. And a directory that a member has
 * confirmed by mistake is found out by the first member that knows better.
 */
public final class DiskWatch implements BackgroundTask {
  private static final int PEERS_AT_ONCE = 3;
  private static final long INTERVAL_MILLIS = 1_000;

  private final Supplier<KnownDisks> stored;
  private final long timeoutMillis;
  private final Consumer<NodeId> outdated;
  /** The next one to get a number comes first. */
  private final List<NodeId> peers = new ArrayList<>();
  /** The disk of this node as it was last sent to each peer. A peer without an entry is due for an exchange. */
  private final TreeMap<NodeId, Disks> sent = new TreeMap<>();
  private long nextMillis = Long.MIN_VALUE;
  private boolean isRaising;
  private boolean isOver;

  /**
   * @param stored by this node's store
   * @param outdated called once, with a peer that knows a later state of this node. The node must start again
   */
  public DiskWatch(Supplier<KnownDisks> stored, long timeoutMillis, Consumer<NodeId> outdated) {
    this.stored = stored;
    this.timeoutMillis = timeoutMillis;
    this.outdated = outdated;
  }

  @Override
  public void onRing(TaskContext context) {
    var partners = context.ring().partners(context.self(), 0);
    var wanted = context.ring().members().stream().map(RingMember::id)
        .filter(node -> !node.equals(context.self()) && (partners.size() < 2 || partners.contains(node))).toList();
    if (!peers.containsAll(wanted) || peers.size() != wanted.size()) {
      peers.clear();
      peers.addAll(wanted);
      sent.clear();
    }
  }

  @Override
  public void onPeerUp(NodeId peer, TaskContext context) {
    if (isActive(context) && peers.contains(peer)) {
      tell(peer, context);
    }
  }

  @Override
  public void onPeerDown(NodeId peer, TaskContext context) {
    sent.remove(peer);
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (isActive(context) && !isRaising && now >= nextMillis) {
      nextMillis = now + INTERVAL_MILLIS;
      isRaising = true;
      context.ask(context.self(), new DiskStep.Raise(false), timeoutMillis, (answer, later) -> onRaised(later));
    }
  }

  private boolean isActive(TaskContext context) {
    return !isOver && !peers.isEmpty();
  }

  private void onRaised(TaskContext context) {
    isRaising = false;
    var own = own(context);
    peers.stream().filter(peer -> context.isLive(peer) && !own.equals(sent.get(peer))).limit(PEERS_AT_ONCE)
        .forEach(peer -> tell(peer, context));
    Collections.rotate(peers, -PEERS_AT_ONCE);
  }

  private void tell(NodeId peer, TaskContext context) {
    var own = own(context);
    boolean isExchange = sent.put(peer, own) == null;
    var told = (isExchange ? stored.get().about(peers) : KnownDisks.NONE).with(context.self(), own);
    context.ask(peer, new DiskStep.Witness(told), timeoutMillis, (answer, later) -> {
      if (!(answer instanceof StoreAnswer.Witnessed(var known))) {
        sent.remove(peer);
      } else if (known.of(later.self()).outdates(own(later).latest())) {
        onOutdated(peer);
      } else if (isExchange) {
        later.ask(later.self(), new DiskStep.Witness(known), timeoutMillis, (learned, last) -> {});
      }
    });
  }

  private void onOutdated(NodeId peer) {
    if (!isOver) {
      isOver = true;
      outdated.accept(peer);
    }
  }

  /** No peer can know a later number than the stored one. */
  private Disks own(TaskContext context) {
    return Disks.of(stored.get().of(context.self()).latest());
  }
}
