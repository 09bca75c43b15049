package dev.torc.verticles.gossip;

import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.membership.topology.CouncilState;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.membership.topology.Tolerance;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.security.ClusterKey;
import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current {@link ClusterView} for every thread of the node. Gossip replaces it, and its listeners are called on
 * their own event loops. In the other direction, it passes the changes of clients to gossip.
 */
public final class SharedView {
  private static final Logger LOG = LoggerFactory.getLogger(SharedView.class);

  private final List<Follower> followers = new CopyOnWriteArrayList<>();
  private final ClusterKey key;
  private final LinkReports links = new LinkReports();
  private final SharedScanScope scanScope = new SharedScanScope(this::post);
  private volatile ClusterView current;
  private volatile CouncilState council = CouncilState.NONE;
  private volatile Judged judged;
  private volatile Receiver receiver;
  private volatile boolean arePoliciesSaved = true;
  private volatile BiConsumer<List<NodeId>, PeerMessage> outlet = (nodes, lost) -> {};

  private record Receiver(Context context, Predicate<PolicyChange> changes, Consumer<List<PolicyEntry>> entries,
      Topologies topologies) {}

  private record Judged(Ring ring, Tolerance tolerance) {}

  private record Follower(Context context, Consumer<ClusterView> listener) {}

  public SharedView(ClusterView first, ClusterKey key) {
    this.current = first;
    this.key = key;
  }

  public ClusterKey key() {
    return key;
  }

  public LinkReports links() {
    return links;
  }

  public SharedScanScope scanScope() {
    return scanScope;
  }

  public ClusterView current() {
    return current;
  }

  /** It is computed once for each ring, so the levels must always be the same. */
  @SuppressWarnings("ReferenceEquality")
  public Tolerance tolerance(Level read, Level write) {
    var ring = current.ring();
    var latest = judged;
    if (latest == null || latest.ring != ring) {
      latest = new Judged(ring, Tolerance.of(ring, read, write));
      judged = latest;
    }
    return latest.tolerance;
  }

  /** Why the council cannot vote, and what to do; empty if it can. */
  public Optional<String> councilTrouble() {
    return council.trouble(current::name);
  }

  /** The error for a change on which no majority of the council has answered. */
  public String whyUnanswered(String change) {
    return "too few members can be reached to decide on " + change + "; it may still be made"
        + councilTrouble().map(trouble -> "; " + trouble).orElse("");
  }

  /** Passes the current view to the listener at once, and each later one, on the given context. */
  public void follow(Context context, Consumer<ClusterView> listener) {
    followers.add(new Follower(context, listener));
    context.runOnContext(nothing -> listener.accept(current));
  }

  /** False while policies are in force whose save the disk has refused. */
  public boolean arePoliciesSaved() {
    return arePoliciesSaved;
  }

  void onPolicySave(boolean isSaved) {
    arePoliciesSaved = isSaved;
  }

  /** Passes a change to gossip, once the cluster has formed. The result arrives on the given context. */
  public void change(PolicyChange change, Context context, Consumer<PolicyChange.Result> callback) {
    var worker = receiver;
    worker.context.runOnContext(nothing -> {
      var result = result(change, worker.changes);
      context.runOnContext(back -> callback.accept(result));
    });
  }

  private static PolicyChange.Result result(PolicyChange change, Predicate<PolicyChange> changes) {
    try {
      return changes.test(change) ? PolicyChange.Result.KEPT : PolicyChange.Result.NO_ROOM;
    } catch (EngineException unwritten) {
      LOG.error("a changed policy was not written", unwritten);
      return PolicyChange.Result.NOT_ON_DISK;
    }
  }

  /** From now on, changes are passed to {@code changes} on the given context. It returns false if there is no room. */
  void receive(Context context, Predicate<PolicyChange> changes, Consumer<List<PolicyEntry>> entries,
      Topologies topologies) {
    receiver = new Receiver(context, changes, entries, topologies);
  }

  /**
   * Passes policies of another node to gossip.
   *
   * @param then follows on any thread, when each listener has got a view with these policies and all earlier changes
   */
  public void enforce(List<PolicyEntry> entries, Runnable then) {
    onWorker(() -> {
      try {
        receiver.entries.accept(entries);
      } catch (EngineException unwritten) {
        LOG.error("a changed policy was not written", unwritten);
      }
      var all = List.copyOf(followers);
      var left = new AtomicInteger(all.size());
      all.forEach(follower -> follower.context.runOnContext(nothing -> {
        if (left.decrementAndGet() == 0) {
          then.run();
        }
      }));
    });
  }

  /** From now on, messages about the topology and notices leave here. Any thread may call it. */
  public void carry(BiConsumer<List<NodeId>, PeerMessage> messages) {
    outlet = messages;
  }

  /** Sends a message that needs no answer. It is lost if the node cannot be reached. */
  public void post(NodeId to, PeerMessage message) {
    outlet.accept(List.of(to), message);
  }

  /** Posts a notice to all other members that are up. */
  public void postToAll(PeerMessage.Notice notice) {
    var others = current.othersAlive();
    if (!others.isEmpty()) {
      outlet.accept(others, notice);
    }
  }

  /** Passes a message about the topology on. Without gossip it is lost, and its sender asks again. */
  public void onMessage(PeerMessage.OfTopology message) {
    onWorker(() -> receiver.topologies.onMessage(message.from(), message.message()));
  }

  /** Passes on what this node knows of slots that are moving. */
  public void onProgress(Progress progress) {
    onWorker(() -> receiver.topologies.onProgress(progress));
  }

  /** Asks for a change of the topology. The result arrives on the given context. */
  public void change(TopologyRequest request, Context context, Consumer<TopologyRequest.Result> callback) {
    onWorker(() -> receiver.topologies.request(request,
        result -> context.runOnContext(back -> callback.accept(result))));
  }

  /** Has this node decide alone, because the council is lost. Only a forced recovery may lose writes. */
  public void recover(List<NodeId> lost, boolean isForced, Context context, Consumer<TopologyRequest.Result> callback) {
    onWorker(() -> receiver.topologies.recover(lost, isForced,
        result -> context.runOnContext(back -> callback.accept(result))));
  }

  private void onWorker(Runnable event) {
    var worker = receiver;
    if (worker != null) {
      worker.context.runOnContext(nothing -> event.run());
    }
  }

  void publish(CouncilState state) {
    council = state;
  }

  void publish(ClusterView view) {
    current = view;
    followers.forEach(follower -> follower.context.runOnContext(nothing -> follower.listener.accept(view)));
  }
}
