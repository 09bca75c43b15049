package dev.torc.cluster.commit.route;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Steering;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The executors of one request, as its client's node chooses them. No other node chooses one.
 *
 * <p>
 * The request goes to the executor of its anchor, by this node's view. If replicas name another holder, it goes there,
 * or through one of them. It takes each way once. After that it goes to one executor, whose batches pass all leases.
 */
public final class Course {

  /** @param first the node that gets the request; the executor, unless the way is a detour */
  public record Way(NodeId first, NodeId executor) {
    static Way to(NodeId executor) {
      return new Way(executor, executor);
    }

    boolean isDetour() { return !first.equals(executor); }
  }

  private final Routes routes;
  private final List<NodeId> passedOver = new ArrayList<>(0);
  /** Those that replicas have named. */
  private final List<Way> taken = new ArrayList<>(0);
  private int anchor;
  private Steering.Reason reason = Steering.Reason.CHOSEN;
  /** Of the last send. */
  private Way way;
  /** Null unless the request has an executor other than this node's choice. */
  private Way named;

  public Course(Routes routes, int anchor) {
    this.routes = routes;
    this.anchor = anchor;
  }

  public int anchor() {
    return anchor;
  }

  /** The executor of the anchor, by this node's view. */
  public NodeId choice(EventContext context) {
    return routes.choose(anchor, passedOver, context);
  }

  /** The node that gets the request now. */
  public NodeId next(EventContext context) {
    var choice = choice(context);
    if (named == null && reason != Steering.Reason.LAST) {
      named = routes.wayToHolder(anchor, choice, context).orElse(null);
    }
    if (named != null && (named.executor.equals(choice) || !isOpen(named.first, context))) {
      named = null;
    }
    way = named == null ? Way.to(choice) : named;
    return way.first;
  }

  /** For the node that {@link #next} has returned. */
  public Steering steering(EventContext context) {
    if (way == null || context.format() <= Format.SIXTH) {
      return Steering.NONE;
    }
    return new Steering(named == null || reason == Steering.Reason.LAST ? reason : Steering.Reason.NAMED,
        way.isDetour() ? Optional.of(way.executor) : Optional.empty());
  }

  public boolean isOnDetour() { return named != null && named.isDetour(); }

  /** The node that has got the request is silent, or has given it back. */
  public void passOver(NodeId node) {
    passedOver.add(node);
    leaveWay();
  }

  /** The holder has not served the request, or the request must not rely on the holder any more. */
  public void leaveWay() {
    if (named != null) {
      routes.forgetHolder(anchor);
    }
    if (isOnDetour()) {
      reason = Steering.Reason.LAST;
    }
    named = null;
  }

  /** The request passes all leases from now on. */
  public void insist() {
    reason = Steering.Reason.LAST;
    named = isOnDetour() ? null : named;
  }

  /** Each executor gets another chance. */
  public void forgive() {
    passedOver.clear();
  }

  public void follow(Outcome.Redirected redirected, EventContext context) {
    var from = way == null ? null : way.executor;
    anchor = redirected.anchor();
    named = null;
    if (reason == Steering.Reason.LAST || redirected.keys().isEmpty()) {
      return;
    }
    if (redirected.holder().isPresent()) {
      follow(redirected.holder().get(), from, context);
    }
  }

  private void follow(Outcome.Redirected.Holder holder, NodeId from, EventContext context) {
    routes.forgetHolder(anchor);
    if (holder.node().equals(choice(context))) {
      return;
    }
    var third = holder.witnesses().stream().filter(node -> !node.equals(context.self()));
    var next = Stream.concat(Stream.of(holder.node()), third).filter(first -> isOpen(first, context)).findFirst()
        .map(first -> new Way(first, holder.node()));
    if (next.isPresent() && !taken.contains(next.get())) {
      named = next.get();
      taken.add(named);
      routes.noteHolder(anchor, named, context.now());
      return;
    }
    // Two holders name each other. All nodes then prefer the same one, and its commit takes both leases.
    reason = Steering.Reason.LAST;
    named = next.filter(it -> !it.isDetour() && from != null)
        .map(it -> it.executor.compareTo(from) < 0 ? it : Way.to(from)).orElse(null);
  }

  private boolean isOpen(NodeId node, EventContext context) {
    return !passedOver.contains(node) && Routes.usable(anchor, context).test(node);
  }
}
