package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.membership.topology.TopologyRequest.Result;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What the manual promises about the epochs and answers of a {@link RequestSimulation}. */
final class RequestLaws {
  /** The slots with keys are so far apart. */
  static final int STRIDE = 1_024;
  static final List<String> CENTERS = List.of("east", "west");

  private final List<Integer> counts;
  private final TreeMap<Long, Topology> epochs = new TreeMap<>();
  private final List<Call> calls = new ArrayList<>();
  private final Set<Copy> copies = new HashSet<>();

  private record Copy(NodeId node, int slot, long since) {}

  /** One request. */
  final class Call {
    private final TopologyRequest request;
    /** The latest epoch at its start, and all that were chosen since. */
    private final List<Topology> met = new ArrayList<>(List.of(latest()));
    /** The nodes that were up at some time before its answer. */
    private final Set<NodeId> reached;
    private boolean hasMadeEpoch;
    private Result result;

    private Call(TopologyRequest request, Set<NodeId> up) {
      this.request = request;
      this.reached = new TreeSet<>(up);
    }

    void onResult(Result answer) {
      check(result == null, "a request has one answer");
      result = answer;
      if (answer instanceof Result.Refused refused) {
        check(!hasMadeEpoch, "a refusal changes nothing");
        check(!refused.canBeForced() || !request.isForced(), "force overrides each refusal that suggests it");
      } else if (answer instanceof Result.Made) {
        check(met.stream().anyMatch(this::isIn), "OK means that the latest epoch had the change");
      }
    }

    private boolean isIn(Topology topology) {
      var wanted = topology.terms().copies();
      return switch (request.change()) {
        case OperatorChange.Join it -> topology.hasMember(it.place().id());
        case OperatorChange.Stand it -> topology.member(it.id()).stream()
            .allMatch(m -> m.standing() == it.standing() || m.isDead() && it.standing() == TopologyMember.Standing.OUT);
        case OperatorChange.Weigh it -> has(topology, it.id(), m -> m.place().weight() == it.weight());
        case OperatorChange.Cancel it -> has(topology, it.id(), m -> !m.isChanging() || m.isReturning());
        case OperatorChange.Relocate it -> has(topology, it.id(),
            m -> m.place().zone().equals(it.zone()) && m.place().dataCenter().equals(it.dataCenter()));
        case OperatorChange.Replicate it -> wanted.in(it.center()) == it.count();
        case OperatorChange.Limit it -> topology.terms().maxBytesPerSecond() == it.maxBytesPerSecond();
        default -> request.change().on(topology).isEmpty();
      };
    }

    private boolean explains(Topology base, Topology next) {
      try {
        return !(result instanceof Result.Made) && request.change().on(base)
            .filter(it -> it.members().equals(next.members()) && it.terms().equals(next.terms())).isPresent();
      } catch (IllegalArgumentException beyondLimit) {
        return false;
      }
    }

    private boolean reachesHalfOfOwners(Topology base) {
      boolean isRemoval = Precautions.deadNode(request.change()).isPresent();
      for (int slot = 0; slot < Slot.COUNT; slot += STRIDE) {
        for (int count : isRemoval ? counts : List.of(0)) {
          var owners = base.owners().of(slot).first(count);
          if (2 * owners.stream().filter(reached::contains).count() < owners.size()) {
            return request.change() instanceof OperatorChange.Limit;
          }
        }
      }
      return true;
    }
  }

  RequestLaws(Topology first, List<Integer> counts) {
    this.counts = counts;
    epochs.put(first.epoch(), first);
  }

  static void check(boolean holds, String law) {
    if (!holds) {
      throw new AssertionError(law);
    }
  }

  Topology latest() {
    return epochs.lastEntry().getValue();
  }

  Call onRequest(TopologyRequest request, Set<NodeId> up) {
    calls.add(new Call(request, up));
    return calls.getLast();
  }

  void onStart(NodeId node) {
    calls.stream().filter(call -> call.result == null).forEach(call -> call.reached.add(node));
  }

  void onReady(NodeId node, int slot, long since) {
    copies.add(new Copy(node, slot, since));
  }

  void onFollow(Topology next) {
    var known = epochs.putIfAbsent(next.epoch(), next);
    if (known != null) {
      check(known.equals(next), "an epoch has one value");
      return;
    }
    calls.forEach(call -> call.met.add(next));
    checkForm(next);
    Optional.ofNullable(epochs.get(next.epoch() - 1)).ifPresent(base -> {
      checkChange(base, next);
      for (int slot = 0; slot < Slot.COUNT; slot += STRIDE) {
        checkHandOver(base, next, slot);
      }
    });
  }

  private void checkForm(Topology next) {
    var bytes = TopologyCodec.encode(next);
    // The codec would return the topology that it has written last.
    TopologyCodec.encode(epochs.firstEntry().getValue());
    assertThat(TopologyCodec.decodeTopology(bytes)).isEqualTo(next);
    var places = next.places();
    check(places.stream().allMatch(it -> places.stream().filter(it::overlaps).count() == 1), "a position has one node");
    check(next.council().stream().allMatch(seat -> next.hasMember(seat.node())), "only members have seats");
    for (int slot = 0; slot < Slot.COUNT; slot += STRIDE) {
      check(!next.owners().of(slot).isNone(), "a slot has an owner");
    }
  }

  private void checkChange(Topology base, Topology next) {
    check(base.terms().copies().isSpread() || !next.terms().copies().isSpread(), "data centres keep their numbers");
    var causes = new ArrayList<>(calls.stream().filter(call -> call.explains(base, next)).toList());
    // A dead member that returns leaves without a request.
    if (causes.isEmpty()
        || base.members().stream().anyMatch(it -> it.isDead() && has(next, it.id(), m -> !m.isDead() && !m.isIn()))) {
      return;
    }
    causes.removeIf(call -> call.result instanceof Result.Refused);
    check(!causes.isEmpty(), "a refusal changes nothing later");
    causes.getFirst().hasMadeEpoch |= causes.size() == 1;
    if (causes.stream().noneMatch(call -> call.request.isForced())) {
      check(causes.stream().anyMatch(call -> call.reachesHalfOfOwners(base)), "half of the owners are up");
      check(replicas(next) >= (next.terms().equals(base.terms()) ? replicas(base) : Math.min(1, replicas(base))),
          "an unforced change keeps the replicas");
    }
  }

  /** How many replicas a key gets with the wanted members. */
  static long replicas(Topology topology) {
    var wanted = topology.terms().copies();
    return Math.min(wanted.total(), CENTERS.stream().mapToLong(center -> Math.min(wanted.in(center),
        topology.places().stream().filter(it -> it.dataCenter().equals(center)).count())).sum());
  }

  /** A write on a majority of the owners stays on a majority, of all owners and of those in one data centre. */
  private void checkHandOver(Topology base, Topology next, int slot) {
    for (int count : base.owners().of(slot).equals(next.owners().of(slot)) ? List.<Integer>of() : counts) {
      for (var centers : List.of(CENTERS, CENTERS.subList(0, 1), CENTERS.subList(1, 2))) {
        Predicate<NodeId> isThere = node -> has(base, node, it -> centers.contains(it.place().dataCenter()));
        var before = base.owners().of(slot).first(count).stream().filter(isThere).toList();
        var after = next.owners().of(slot).first(count).stream().filter(isThere).toList();
        var unready = after.stream().filter(it -> !copies.contains(new Copy(it, slot, base.since().of(slot)))).toList();
        check(before.containsAll(unready), "a new owner has copied the slot");
        check(Math.min(unready.size(), (before.size() - 1) / 2) <= (after.size() - 1) / 2, "a move keeps majorities");
      }
    }
  }

  private static boolean has(Topology topology, NodeId id, Predicate<TopologyMember> condition) {
    return topology.member(id).filter(condition).isPresent();
  }
}
