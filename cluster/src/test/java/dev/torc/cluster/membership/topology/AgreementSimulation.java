package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.network.message.TopologyMessage.Accepted;
import dev.torc.cluster.network.message.TopologyMessage.Prepare;
import dev.torc.cluster.network.message.TopologyMessage.Promised;
import dev.torc.cluster.network.message.TopologyMessage.Propose;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Some nodes that change their topology while messages are lost, repeated and late, and while nodes crash, lose their
 * disks and are cut off. Their disks may also refuse writes. It checks that an epoch has one value, and that a node
 * which asks for the latest epoch gets it.
 */
final class AgreementSimulation {
  enum Mutant {
    NONE,
    /** A node that crashes has lost its votes, but keeps its seat. */
    FORGETS_VOTES,
    /** A node that crashes follows the epoch before its last one again. */
    FORGETS_EPOCH,
    /** An acceptor does not name the value that it has accepted, so a proposer does not complete it. */
    HIDES_ACCEPTED,
    /** An acceptor votes on an epoch although it does not follow the one before. */
    VOTES_AHEAD,
    /** Each node chooses the members that vote on the next epoch by itself. */
    ANY_MAJORITY,
    /** A proposer counts its own vote although its disk has refused it. */
    COUNTS_UNSAVED_VOTE
  }

  private static final int STEPS = 4_000;
  private static final int MOST_NODES = 9;
  private static final long CHANGE_MILLIS = 20_000;

  private record Post(NodeId from, NodeId to, TopologyMessage message) {}

  /** What a node has on its disk, and its process. */
  private final class Node {
    private final NodeId id;
    /** Each value for which the disk has had a vote. */
    private final List<Topology> accepted = new ArrayList<>();
    private Topology stored;
    private Topology storedBefore;
    private AcceptorState votes;
    private Agreement agreement;
    private Optional<Topology> unsaved;

    private Node(NodeId id, Topology topology, long seat) {
      this.id = id;
      this.stored = topology;
      this.storedBefore = topology;
      this.votes = AcceptorState.none(seat);
      start();
    }

    private void start() {
      unsaved = Optional.empty();
      agreement = new Agreement(id, mutant == Mutant.ANY_MAJORITY ? withAnyCouncil(stored) : stored, votes,
          random.split());
      nodes.keySet().forEach(agreement::onPeerUp);
    }

    private void crash() {
      if (mutant == Mutant.FORGETS_VOTES) {
        votes = AcceptorState.none(votes.seat());
      }
      stored = mutant == Mutant.FORGETS_EPOCH ? storedBefore : stored;
      start();
    }

    private void loseDisk() {
      votes = AcceptorState.none(random.nextLong() | 1);
      stored = founded;
      storedBefore = founded;
      start();
    }

    private void tick() {
      storeEpoch();
      perform(agreement.onTick(now()));
    }

    /** A failed write drops the later effects of its event. */
    private void perform(List<TopologyEffect> effects) {
      for (var effect : effects) {
        switch (effect) {
          case TopologyEffect.Send own when own.to().equals(id) ->
            perform(agreement.onMessage(id, own.message(), now()));
          case TopologyEffect.Send send -> network.add(new Post(id, send.to(), said(send.message())));
          case TopologyEffect.SaveVotes save -> {
            if (!storeEpoch() || !write(() -> store(save.votes()))) {
              perform(effects.stream().filter(it -> mutant == Mutant.COUNTS_UNSAVED_VOTE
                  && it instanceof TopologyEffect.Send send && send.to().equals(id)).toList());
              return;
            }
          }
          case TopologyEffect.Follow follow -> {
            checkStoredVotes(follow.topology());
            unsaved = Optional.of(follow.topology());
            if (!storeEpoch()) {
              return;
            }
          }
          case TopologyEffect.Ended ended -> onEnded(ended);
          case TopologyEffect.Declined declined -> throw new AssertionError(declined);
          case TopologyEffect.Recovered recovered -> throw new IllegalStateException("no operator asked for that");
        }
      }
    }

    private void store(AcceptorState changed) {
      votes = changed;
      changed.value().ifPresent(accepted::add);
    }

    /** An unsaved vote seldom leads to a second value, so this checks the cause. */
    private void checkStoredVotes(Topology next) {
      var base = unsaved.orElse(stored);
      if (hasFailingDisks && next.epoch() == base.epoch() + 1) {
        long count = base.council().stream().filter(seat -> nodes.get(seat.node()).accepted.contains(next)).count();
        if (2 * count <= base.council().size()) {
          violation = Optional.of("no majority has stored a vote for epoch " + next.epoch());
        }
      }
    }

    /** Whether the disk has the latest epoch of the process now. */
    private boolean storeEpoch() {
      if (unsaved.isPresent() && write(() -> onFollow(unsaved.get()))) {
        unsaved = Optional.empty();
      }
      return unsaved.isEmpty();
    }

    /** Whether the write succeeds. A failed one may still reach the disk. */
    private boolean write(Runnable change) {
      boolean fails = hasFailingDisks && !isQuiet && random.nextInt(4) == 0;
      if (!fails || random.nextInt(4) == 0) {
        change.run();
      }
      return !fails;
    }

    private TopologyMessage said(TopologyMessage message) {
      return mutant == Mutant.HIDES_ACCEPTED && message instanceof Promised promised
          ? new Promised(promised.id(), Ballot.NONE, Optional.empty())
          : message;
    }

    /** The vote on an epoch that is not the next one for this node; empty for every other message. */
    private Optional<TopologyMessage> voteAhead(TopologyMessage message) {
      if (message instanceof Prepare prepare && prepare.epoch() > stored.epoch() + 1
          && votes.on(prepare.epoch()).floor().isBelow(prepare.ballot())) {
        var before = votes.on(prepare.epoch());
        votes = before.promise(prepare.ballot());
        start();
        return Optional.of(new Promised(prepare.id(), before.accepted(), before.value()));
      }
      if (message instanceof Propose propose && propose.value().epoch() > stored.epoch() + 1
          && !propose.ballot().isBelow(votes.on(propose.value().epoch()).floor())) {
        votes = votes.on(propose.value().epoch()).accept(propose.ballot(), propose.value());
        start();
        return Optional.of(new Accepted(propose.id()));
      }
      return Optional.empty();
    }

    private void onEnded(TopologyEffect.Ended ended) {
      done += ended.isDone() ? 1 : 0;
      var latest = questions.remove(ended.change());
      answered += ended.isDone() && latest != null ? 1 : 0;
      long epoch = unsaved.orElse(stored).epoch();
      if (ended.isDone() && latest != null && epoch < latest) {
        violation = Optional.of("epoch " + epoch + " is not the latest, " + latest + " is");
      }
    }

    private void onFollow(Topology topology) {
      storedBefore = stored;
      stored = topology;
      if (mutant == Mutant.ANY_MAJORITY) {
        start();
      }
      var known = chosen.putIfAbsent(topology.epoch(), topology);
      if (known != null && !isSame(known, topology)) {
        violation = Optional.of("two topologies of epoch " + topology.epoch());
      }
    }
  }

  private final SplittableRandom random;
  private final Mutant mutant;
  private final TreeMap<NodeId, Node> nodes = new TreeMap<>();
  private final List<Post> network = new ArrayList<>();
  private final TreeMap<Long, Topology> chosen = new TreeMap<>();
  /** For each question for the latest epoch, the latest that any node had followed by then. */
  private final TreeMap<Long, Long> questions = new TreeMap<>();
  private final TreeSet<NodeId> cut = new TreeSet<>();
  private final Topology founded;
  private Optional<String> violation = Optional.empty();
  private boolean hasFailingDisks;
  private boolean isQuiet;
  private int diskLosses;
  private int done;
  private int answered;
  private long millis;

  private boolean isSame(Topology one, Topology other) {
    return mutant == Mutant.ANY_MAJORITY ? one.members().equals(other.members()) : one.equals(other);
  }

  /** Three members at most, each with its present seat. */
  private Topology withAnyCouncil(Topology topology) {
    var members = new ArrayList<>(topology.members().stream().map(TopologyMember::id).filter(nodes::containsKey)
        .toList());
    while (members.size() > 3) {
      members.remove(random.nextInt(members.size()));
    }
    return members.isEmpty()
        ? topology
        : topology.withCouncil(members.stream().map(id -> new Seat(id, nodes.get(id).votes.seat())).toList());
  }

  AgreementSimulation(long seed, Mutant mutant) {
    this.random = new SplittableRandom(seed);
    this.mutant = mutant;
    int founders = 1 + random.nextInt(5);
    var members = new ArrayList<RingMember>();
    for (int i = 0; i < founders; i++) {
      members.add(place(i));
    }
    founded = Topology.first(Ring.of(members, 3));
    members.forEach(member -> add(member.id(), Seat.ofFounder(member.id()).number()));
  }

  AgreementSimulation withFailingDisks() {
    hasFailingDisks = true;
    return this;
  }

  private static RingMember place(int number) {
    return new RingMember(new NodeId(100 + number), number, 1, "zone" + number % 3, "dc");
  }

  private void add(NodeId id, long seat) {
    nodes.values().forEach(node -> node.agreement.onPeerUp(id));
    nodes.put(id, new Node(id, founded, seat));
  }

  /** Empty if every epoch had one value and all changes came to an end. */
  Optional<String> run() {
    for (int step = 0; step < STEPS && violation.isEmpty(); step++) {
      turn();
    }
    isQuiet = true;
    cut.clear();
    int before = done;
    change(nodes.firstEntry().getValue(), new Wanted(nodes.firstKey(), Standing.IN));
    for (int step = 0; step < 4 * STEPS && violation.isEmpty() && done == before; step++) {
      turn();
    }
    return violation.isPresent() || done > before || diskLosses > 0
        ? violation
        : Optional.of("a change does not end at the quiet end, after epoch " + chosen.lastEntry());
  }

  int epochs() {
    return chosen.size();
  }

  int answered() {
    return answered;
  }

  private void turn() {
    millis += 1 + random.nextInt(20);
    if (!isQuiet && random.nextInt(12) == 0) {
      disturb();
    }
    if (random.nextInt(4) == 0 || network.isEmpty()) {
      any().tick();
    } else {
      deliver();
    }
  }

  private Moment now() {
    return new Moment(millis, 1_800_000_000_000L + millis);
  }

  private Node any() {
    return List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
  }

  private void deliver() {
    int which = random.nextInt(network.size());
    var post = network.get(which);
    if (isQuiet || random.nextInt(10) > 0) {
      network.remove(which);
    }
    var to = nodes.get(post.to());
    boolean isLost = !isQuiet && (random.nextInt(8) == 0 || cut.contains(post.from()) != cut.contains(post.to()));
    if (to == null || isLost) {
      return;
    }
    var vote = mutant == Mutant.VOTES_AHEAD ? to.voteAhead(post.message()) : Optional.<TopologyMessage>empty();
    vote.ifPresentOrElse(answer -> network.add(new Post(to.id, post.from(), answer)),
        () -> to.perform(to.agreement.onMessage(post.from(), post.message(), now())));
  }

  private void disturb() {
    var node = any();
    switch (random.nextInt(14)) {
      case 0, 1, 2 -> node.crash();
      case 3, 4 -> cut.add(node.id);
      case 5, 6 -> cut.clear();
      case 7 -> loseDisk(node);
      case 8 -> join(node);
      case 9, 10 -> ask(node);
      default -> change(node, new Wanted(any().id, Standing.values()[random.nextInt(2)]));
    }
  }

  /** One disk at most. With more, a majority of the council may be gone for good. */
  private void loseDisk(Node node) {
    if (nodes.size() > 2 && diskLosses == 0) {
      diskLosses++;
      node.loseDisk();
    }
  }

  private void join(Node by) {
    if (nodes.size() < MOST_NODES) {
      var place = place(nodes.size());
      add(place.id(), random.nextLong() | 1);
      change(by, present -> present.member(place.id()).isPresent()
          ? Optional.empty()
          : Optional.of(present.withMembers(with(present.members(), new TopologyMember(place, Standing.IN)))));
    }
  }

  private void change(Node node, TopologyChange change) {
    node.perform(node.agreement.change(random.nextLong(), change, CHANGE_MILLIS, now()));
  }

  private void ask(Node node) {
    long id = random.nextLong();
    questions.put(id, chosen.isEmpty() ? Topology.FIRST_EPOCH : chosen.lastKey());
    node.perform(node.agreement.change(id, Optional::of, CHANGE_MILLIS, now()));
  }

  private static List<TopologyMember> with(List<TopologyMember> members, TopologyMember member) {
    var all = new ArrayList<>(members);
    all.removeIf(other -> other.id().equals(member.id()));
    all.add(member);
    return all;
  }

  /** Wants a member to have this standing. One member at least stays in. */
  private record Wanted(NodeId id, Standing standing) implements TopologyChange {
    @Override
    public Optional<Topology> on(Topology present) {
      var member = present.member(id);
      if (member.isEmpty() || member.get().standing() == standing) {
        return Optional.empty();
      }
      var members = with(present.members(), member.get().as(standing));
      return members.stream().noneMatch(TopologyMember::isIn)
          ? Optional.empty()
          : Optional.of(present.withMembers(members));
    }
  }
}
