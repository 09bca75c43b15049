package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.RequestLaws.CENTERS;
import static dev.torc.cluster.membership.topology.RequestLaws.STRIDE;
import static dev.torc.cluster.membership.topology.RequestLaws.check;
import static dev.torc.cluster.membership.topology.TopologyRequests.CHANGE_MILLIS;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.TopologyRequest.Result;
import dev.torc.cluster.network.message.TopologyMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Operators ask random members for random changes. Meanwhile nodes crash, miss epochs, and lose messages, disks and the
 * council. The requests, the agreement and the moves are real. Gossip and the copies of slots are models.
 */
final class RequestSimulation {
  private static final int EVENTS = 25;
  private static final int KINDS = 15;
  private static final long TICK_MILLIS = 200;

  private record Post(NodeId from, NodeId to, TopologyMessage message) {}

  private final SplittableRandom random;
  private final List<Integer> counts;
  private final List<String> centers;
  private final RequestLaws laws;
  /** The machines that can still start. */
  private final TreeMap<NodeId, Node> nodes = new TreeMap<>();
  private final TreeSet<NodeId> up = new TreeSet<>();
  /** These nodes get no messages, but count as up. */
  private final TreeSet<NodeId> deaf = new TreeSet<>();
  private final List<Post> network = new ArrayList<>();
  private final Target target = new Target();
  private final Map<List<Object>, SlotTable> targets = new HashMap<>();
  private final List<Result> results = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private boolean isQuiet;
  private int lastNumber;
  private long millis;

  /** A disk, and the shell of its process. */
  private final class Node {
    private final NodeId id;
    private final List<Long> deadlines = new ArrayList<>();
    private Topology stored;
    private AcceptorState votes;
    private Agreement agreement;
    private TopologyRequests requests;
    private Rebalancer rebalancer;

    private Node(NodeId id, Topology stored, long seat) {
      this.id = id;
      this.stored = stored;
      this.votes = AcceptorState.none(seat);
    }

    private void start() {
      note("start " + id);
      nodes.put(id, this);
      up.add(id);
      laws.onStart(id);
      deadlines.clear();
      agreement = new Agreement(id, stored, votes, random.split());
      requests = new TopologyRequests(agreement, () -> new Precautions(up::contains, NodeId::toString, counts));
      rebalancer = new Rebalancer(id, RequestSimulation.this::wanted);
    }

    private void tick() {
      check(deadlines.isEmpty() || millis <= deadlines.getFirst(), "a request is answered in time");
      stored.members().forEach(member -> agreement.onPeerDown(member.id()));
      up.forEach(agreement::onPeerUp);
      if (random.nextInt(isQuiet ? 5 : 20) == 0) {
        network.add(new Post(id, any(running()).id, new TopologyMessage.Wanted(stored.epoch() + 1)));
      }
      perform(requests.onTick(now()));
      if (up.contains(id) && !agreement.isBusy() && random.nextInt(4) == 0) {
        rebalancer.next(stored, new Seen(Set.copyOf(up), stored.epoch(), counts, laws), now())
            .ifPresent(move -> perform(agreement.change(0, move, CHANGE_MILLIS, now())));
      }
    }

    private void ask(OperatorChange change, boolean isForced) {
      var request = TopologyRequest.of(change, isForced);
      var call = laws.onRequest(request, up);
      perform(requests.change(request, awaited(change + (isForced ? " FORCE" : "")).andThen(result -> {
        call.onResult(result);
        if (result instanceof Result.Made && change instanceof OperatorChange.Join join) {
          new Node(join.place().id(), stored, random.nextLong() | 1).start();
        }
      }), now()));
    }

    private Consumer<Result> awaited(String request) {
      note(id + " in epoch " + stored.epoch() + " gets " + request);
      Long deadline = millis + CHANGE_MILLIS + 2 * TICK_MILLIS;
      deadlines.add(deadline);
      return result -> {
        note(id + " answers " + request + " with " + result);
        deadlines.remove(deadline);
        results.add(result);
      };
    }

    private void perform(List<TopologyEffect> effects) {
      for (var effect : effects) {
        switch (effect) {
          case TopologyEffect.Send own when own.to().equals(id) ->
            perform(agreement.onMessage(id, own.message(), now()));
          case TopologyEffect.Send send -> network.add(new Post(id, send.to(), send.message()));
          case TopologyEffect.SaveVotes save -> votes = save.votes();
          case TopologyEffect.Follow follow -> follow(follow.topology());
          case TopologyEffect.Ended ended -> perform(requests.onResult(ended.change(), Result.of(ended), now()));
          case TopologyEffect.Declined declined -> throw new AssertionError(declined);
          case TopologyEffect.Recovered it ->
            perform(requests.onResult(it.change(), new Result.Recovered(it.slotsInDoubt()), now()));
        }
      }
    }

    private void follow(Topology next) {
      if (next.epoch() > laws.latest().epoch()) {
        note(id + " follows " + next + ", N " + next.terms().copies() + ", "
            + next.members().stream().map(it -> it.id() + " " + it.standing()).toList());
      }
      laws.onFollow(next);
      check(next.epoch() > stored.epoch(), "the epoch of a disk rises");
      stored = next;
      if (!next.hasMember(id)) {
        end();
      }
    }

    private void end() {
      note("end " + id);
      nodes.remove(id);
      up.remove(id);
    }
  }

  /** A node that is up has copied each slot that was moving in the epoch of this report. */
  private record Seen(Set<NodeId> live, long epoch, List<Integer> counts, RequestLaws laws) implements Progress {
    @Override
    public boolean isUp(NodeId node) {
      return live.contains(node);
    }

    @Override
    public boolean isReady(NodeId node, int slot, long sinceEpoch) {
      boolean isReady = isUp(node) && sinceEpoch <= epoch;
      if (isReady && slot % STRIDE == 0) {
        laws.onReady(node, slot, sinceEpoch);
      }
      return isReady;
    }

    @Override
    public boolean isStuck(int slot, long sinceEpoch) {
      return false;
    }

    @Override
    public boolean isEmpty(NodeId node) {
      return isUp(node);
    }

    @Override
    public int slotsAtOnce() {
      return Slot.COUNT;
    }
  }

  RequestSimulation(long seed) {
    random = new SplittableRandom(seed);
    counts = any(List.of(List.of(0), List.of(0, 2), List.of(0, 4)));
    centers = CENTERS.subList(0, random.nextInt(1, 3));
    var founders = Stream.generate(this::newPlace).limit(random.nextInt(1, 8)).toList();
    var whole = Topology.first(Ring.of(founders, random.nextInt(1, 6)));
    var first = new Topology(whole.epoch(), whole.cluster(), whole.members(), whole.terms(), sample(whole.owners()),
        whole.moving(), whole.since(), whole.council(), whole.users());
    laws = new RequestLaws(first, counts);
    founders.forEach(it -> new Node(it.id(), first, Seat.ofFounder(it.id()).number()).start());
  }

  /** Returns all answers. Throws with the trace if a law is broken. */
  List<Result> run() {
    try {
      for (int event = 0; event < EVENTS && !nodes.isEmpty(); event++) {
        // A recovery fills all slots, which makes later epochs slow. So the loss comes late.
        if (event == EVENTS - 5 && random.nextBoolean()) {
          loseNodesExcept(any(List.copyOf(nodes.values())));
          recover(random.nextInt(4));
        } else {
          disturb();
        }
        pass(any(List.of(0, 200, 200, 600, 1_000, 3_000)));
      }
      settle();
      return results;
    } catch (AssertionError | RuntimeException broken) {
      throw new AssertionError(broken + "\n" + String.join("\n", trace), broken);
    }
  }

  private void disturb() {
    var node = any(List.copyOf(nodes.values()));
    switch (up.contains(node.id) ? random.nextInt(20) : random.nextInt(2)) {
      case 0 -> node.start();
      case 1, 2 -> {
        note("stop " + node.id);
        up.remove(node.id);
      }
      case 3, 4 -> deaf.add(node.id);
      case 5, 6, 7, 8, 9, 10 -> askAfterMissedChange(node);
      default -> ask(asked(), random.nextInt(KINDS));
    }
  }

  /** Changes of one kind conflict most often. */
  private void askAfterMissedChange(Node node) {
    int kind = random.nextInt(KINDS);
    deaf.clear();
    deaf.add(node.id);
    ask(any(running()), kind);
    pass(1_600);
    if (up.contains(node.id)) {
      ask(node, random.nextBoolean() ? kind : random.nextInt(KINDS));
    }
  }

  private void ask(Node node, int kind) {
    deaf.remove(node.id);
    node.ask(anyChange(node.stored, kind), random.nextInt(4) == 0);
  }

  /** Often the node with the oldest epoch. */
  private Node asked() {
    return random.nextBoolean()
        ? any(running())
        : Collections.min(running(), Comparator.comparingLong(node -> node.stored.epoch()));
  }

  /** A changed configuration asks for a weight, a place or N. */
  private OperatorChange anyChange(Topology known, int kind) {
    var outdated = known.members().stream().filter(it -> !laws.latest().members().contains(it)).toList();
    var member = any(outdated.isEmpty() ? known.members() : outdated).id();
    var down = known.members().stream().map(TopologyMember::id).filter(id -> !up.contains(id)).findFirst();
    var changing = known.members().stream().filter(TopologyMember::isChanging).map(TopologyMember::id).findFirst();
    return switch (kind) {
      case 0, 1 -> new OperatorChange.Join(newPlace(), down.filter(id -> random.nextBoolean()));
      case 2, 3 -> new OperatorChange.Stand(member, Standing.OUT);
      case 4, 5 -> new OperatorChange.Stand(down.orElse(member), Standing.DEAD);
      case 6, 7 -> new OperatorChange.Cancel(changing.filter(id -> outdated.isEmpty()).orElse(member));
      case 8 -> new OperatorChange.Weigh(member, random.nextInt(1, 4));
      case 9 -> new OperatorChange.Relocate(member, "zone" + random.nextInt(3), any(centers));
      case 10 -> new OperatorChange.Replicate("", random.nextInt(1, 6), false);
      case 11 -> replicate(any(CENTERS), any(List.of(0, 0, 1, 2, 3, 14)), known);
      case 12 -> new OperatorChange.Arrange(any(List.of(Placement.values())));
      default -> new OperatorChange.Limit(random.nextInt(2));
    };
  }

  private OperatorChange replicate(String center, int count, Topology known) {
    return new OperatorChange.Replicate(center, count, count == 0
        && known.members().stream().noneMatch(it -> it.place().dataCenter().equals(center) && up.contains(it.id())));
  }

  private void loseNodesExcept(Node survivor) {
    boolean isDiskOnly = random.nextBoolean();
    for (var node : List.copyOf(nodes.values())) {
      if (!node.id.equals(survivor.id) && random.nextInt(3) > 0) {
        node.end();
        if (isDiskOnly && survivor.stored.hasMember(node.id)) {
          new Node(node.id, survivor.stored, random.nextLong() | 1).start();
        }
      }
    }
  }

  /** As in the manual: the operator starts all nodes that are left, and asks one. It may name too few lost ones. */
  private void recover(int maxNamed) {
    heal();
    var by = asked();
    long known = running().stream().filter(it -> by.stored.hasMember(it.id)).mapToLong(it -> it.stored.epoch()).max()
        .orElseThrow();
    var loss = new ForcedTopology.Loss(lost(by.stored).stream().limit(maxNamed).toList(), List.of(), counts, true);
    by.requests.recover(loss, by.awaited(loss.toString()).andThen(result -> check(
        !(result instanceof Result.Recovered) || by.stored.epoch() > known + 1_000,
        "a recovery continues the latest epoch of the survivors")), now());
    while (up.contains(by.id) && !by.deadlines.isEmpty()) {
      pass(TICK_MILLIS);
    }
    pass(1_000);
    isQuiet = false;
  }

  private void heal() {
    isQuiet = true;
    deaf.clear();
    nodes.values().stream().filter(node -> !up.contains(node.id)).toList().forEach(Node::start);
  }

  /** The operator only recovers the council and removes lost nodes. */
  private void settle() {
    for (int round = 0; round < 6; round++) {
      heal();
      for (int second = 0; second < 30; second++) {
        pass(1_000);
        if (nodes.isEmpty() || isSettled(laws.latest())) {
          return;
        }
      }
      var by = any(running());
      if (round % 2 == 0) {
        lost(by.stored).forEach(id -> by.ask(new OperatorChange.Stand(id, Standing.DEAD), true));
      } else {
        recover(Integer.MAX_VALUE);
      }
    }
    check(false, "in the end all nodes agree, the council is whole, and all moves have ended");
  }

  private boolean isSettled(Topology latest) {
    return running().stream().allMatch(node -> node.stored.epoch() == latest.epoch() && !node.agreement.isBusy())
        && latest.council().size() == Topology.seats(up.size()) && latest.slotsMoving() == 0
        && latest.council().stream()
            .allMatch(it -> up.contains(it.node()) && nodes.get(it.node()).votes.seat() == it.number())
        && (RequestLaws.replicas(latest) == 0 || latest.owners().equals(wanted(latest))
            && latest.members().stream().allMatch(it -> it.isIn() && !it.isChanging()));
  }

  private void pass(long forMillis) {
    for (long end = millis + forMillis; millis < end;) {
      millis += TICK_MILLIS;
      running().forEach(Node::tick);
      for (int left = isQuiet ? 1_000 : random.nextInt(80); left > 0 && !network.isEmpty(); left--) {
        var post = network.remove(random.nextInt(network.size()));
        if (up.contains(post.to) && !deaf.contains(post.to) && (isQuiet || random.nextInt(20) > 0)) {
          var node = nodes.get(post.to);
          node.perform(node.agreement.onMessage(post.from, post.message, now()));
        }
      }
    }
  }

  /** To save time, only the slots with keys have owners, until a recovery gives owners to all. */
  private SlotTable wanted(Topology topology) {
    boolean isSample = topology.owners().of(1).isNone();
    return targets.computeIfAbsent(List.of(topology.places(), topology.terms().copies(), isSample),
        key -> isSample ? sample(target.of(topology)) : target.of(topology));
  }

  private static SlotTable sample(SlotTable table) {
    return SlotTable.of(slot -> slot % STRIDE == 0 ? table.of(slot) : Holders.NONE);
  }

  private List<NodeId> lost(Topology topology) {
    return topology.members().stream().map(TopologyMember::id).filter(id -> !nodes.containsKey(id)).toList();
  }

  private List<Node> running() {
    return up.stream().map(nodes::get).toList();
  }

  private RingMember newPlace() {
    lastNumber++;
    return new RingMember(new NodeId(lastNumber), lastNumber - 1, 1, "zone" + lastNumber % 3, any(centers));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Moment now() {
    return new Moment(millis, millis);
  }

  private void note(String event) {
    trace.add(millis + " " + event);
  }
}
