package dev.torc.verticles.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserChange;
import dev.torc.protocol.acl.UserTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks for the changes that follow from this node's configuration or from its restore, until they are made. */
final class ConfiguredChanges {
  private static final Logger LOG = LoggerFactory.getLogger(ConfiguredChanges.class);
  private static final long AGAIN_MILLIS = 15_000;

  private final List<OperatorChange> left;
  private final String source;
  private final RetriedSave whenMade;
  private final Deque<Held> held = new ArrayDeque<>();
  private long nextMillis;
  /** The members that were not up at the last refusal. If one comes up, the change is asked for at once. */
  private List<NodeId> awaited = List.of();

  /** The request of a client, which waits until {@code endMillis} at most. */
  private record Held(TopologyRequest request, Consumer<TopologyRequest.Result> result, long endMillis) {}

  /** @param whenMade saves which changes are left. Otherwise the next start would make the others again */
  ConfiguredChanges(List<OperatorChange> changes, Consumer<List<OperatorChange>> whenMade) {
    this("the changed configuration", changes, whenMade);
  }

  /** @param source of the changes, for the log */
  ConfiguredChanges(String source, List<OperatorChange> changes, Consumer<List<OperatorChange>> whenMade) {
    this.source = source;
    this.left = new ArrayList<>(changes);
    this.whenMade = new RetriedSave(() -> whenMade.accept(List.copyOf(left)));
  }

  /**
   * Holds a client's change of a user until the configured rules of that user are made. If it came first, the user
   * would not be new, and would never get its configured password. Returns whether the request is held.
   */
  boolean holds(TopologyRequest request, Consumer<TopologyRequest.Result> result, long endMillis) {
    return request.change() instanceof OperatorChange.ChangeUsers && (!held.isEmpty() || mustWait(request))
        && held.add(new Held(request, result, endMillis));
  }

  private boolean mustWait(TopologyRequest request) {
    return left.stream().flatMap(ConfiguredChanges::users)
        .anyMatch(name -> users(request.change()).anyMatch(name::equals));
  }

  private static Stream<Bytes> users(OperatorChange change) {
    return !(change instanceof OperatorChange.ChangeUsers it) ? Stream.empty() : switch (it.change()) {
      case UserChange.Set set -> Stream.of(set.name());
      case UserChange.Delete delete -> delete.names().stream();
    };
  }

  private void release(BiConsumer<TopologyRequest, Consumer<TopologyRequest.Result>> requests, Moment now) {
    while (!held.isEmpty()) {
      var first = held.peek();
      if (!mustWait(first.request)) {
        requests.accept(held.poll().request, first.result);
      } else if (now.steadyMillis() >= first.endMillis) {
        held.poll().result.accept(new TopologyRequest.Result.Unanswered());
      } else {
        return;
      }
    }
  }

  /** A node that has just started may not hear the others yet. So a refusal is final only if all members are up. */
  void onTick(Topology topology, Predicate<NodeId> isUp,
      BiConsumer<TopologyRequest, Consumer<TopologyRequest.Result>> requests, Moment now) {
    whenMade.onTick();
    release(requests, now);
    if (left.isEmpty() || now.steadyMillis() < nextMillis && awaited.stream().noneMatch(isUp)) {
      return;
    }
    nextMillis = now.steadyMillis() + AGAIN_MILLIS;
    awaited = List.of();
    var change = left.getFirst();
    if (change instanceof OperatorChange.Replicate && !topology.terms().copies().isSpread()) {
      LOG.warn("torc.cluster.replicas is ignored, because each data centre has its own number: {}",
          topology.terms().copies());
      end(change);
      return;
    }
    var away = topology.members().stream().filter(it -> !it.isDead()).map(TopologyMember::id).filter(isUp.negate())
        .toList();
    requests.accept(TopologyRequest.of(change, false), result -> {
      switch (result) {
        case TopologyRequest.Result.Made made -> {
          LOG.info("the topology follows {}: {}", source, change);
          end(change);
        }
        case TopologyRequest.Result.Refused refused when refused.canBeForced() && !away.isEmpty() -> {
          awaited = away;
          LOG.info("{} waits for other nodes: {}: {}", source, change, refused.why());
        }
        case TopologyRequest.Result.Refused refused -> {
          LOG.warn("{} is not applied: {}: {}", source, change, refused.why());
          end(change);
        }
        case TopologyRequest.Result.Recovered recovered -> throw new IllegalStateException("nothing was recovered");
        case TopologyRequest.Result.Unanswered none -> LOG.debug("no majority of the council answered: {}", change);
      }
    });
  }

  /** The users with the changes that are not made yet. Here they hold from the start, so that no client comes first. */
  UserTable on(UserTable users) {
    var table = users;
    for (var change : left) {
      table = change instanceof OperatorChange.ChangeUsers it ? it.change().on(table) : table;
    }
    return table;
  }

  boolean areMade() {
    return left.isEmpty();
  }

  /** Saves that no change is left, if there was none. */
  void saveIfMade() {
    if (areMade()) {
      whenMade.attempt();
    }
  }

  private void end(OperatorChange change) {
    nextMillis = 0;
    if (left.remove(change)) {
      whenMade.attempt();
    }
  }
}
