package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.TopologyEffect.Declined;
import dev.torc.cluster.membership.topology.TopologyEffect.Ended;
import dev.torc.cluster.membership.topology.TopologyEffect.Follow;
import dev.torc.cluster.membership.topology.TopologyEffect.Recovered;
import dev.torc.cluster.membership.topology.TopologyEffect.SaveVotes;
import dev.torc.cluster.membership.topology.TopologyEffect.Send;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.network.message.TopologyMessage.Accepted;
import dev.torc.cluster.network.message.TopologyMessage.Answer;
import dev.torc.cluster.network.message.TopologyMessage.Behind;
import dev.torc.cluster.network.message.TopologyMessage.Chosen;
import dev.torc.cluster.network.message.TopologyMessage.Invite;
import dev.torc.cluster.network.message.TopologyMessage.Prepare;
import dev.torc.cluster.network.message.TopologyMessage.Promised;
import dev.torc.cluster.network.message.TopologyMessage.Propose;
import dev.torc.cluster.network.message.TopologyMessage.Question;
import dev.torc.cluster.network.message.TopologyMessage.Refused;
import dev.torc.cluster.network.message.TopologyMessage.Seated;
import dev.torc.cluster.network.message.TopologyMessage.Wanted;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * How the members choose the next topology: one single-decree Paxos for each epoch, among the council that the epoch
 * before names (Lamport, "Paxos Made Simple", 2001).
 *
 * <p>
 * Any member may propose. It invites the next council, so that a majority of it is known to be up. It then asks the
 * present council for promises. If an acceptor has accepted a value already, the proposer completes that value, and
 * applies its own change to the result.
 *
 * <p>
 * The complication is an acceptor that follows an older epoch. It could vote for an epoch although it does not know who
 * may vote on it. So it gets the epoch before first. All that a member says as an acceptor is on disk before it is
 * sent. A proposer sends its own vote to itself, so a vote that the disk refuses does not count.
 */
public final class Agreement {
  private static final long INVITE_MILLIS = 500;
  private static final long VOTE_MILLIS = 1_000;
  private static final long LONGEST_PAUSE_MILLIS = 500;
  private static final long LEFT_OVER_MILLIS = 3_000;

  private final NodeId self;
  private final RandomGenerator random;
  private final TreeSet<NodeId> live = new TreeSet<>();
  private final ArrayDeque<Wish> wishes = new ArrayDeque<>();
  private Topology topology;
  private AcceptorState votes;
  private Ballot highest = Ballot.NONE;
  /** The members of the council that have lost their votes, as they have answered in this epoch. */
  private final TreeSet<NodeId> voteless = new TreeSet<>();
  private Round round;
  private long nextId;
  private long pausedUntilMillis;
  private long leftOverSinceMillis;

  /**
   * A change that this node is to bring about.
   *
   * @param lost for a recovery, what is lost; otherwise empty
   */
  private record Wish(long id, TopologyChange change, Optional<ForcedTopology.Loss> lost, long endsAtMillis) {
    private Wish(long id, TopologyChange change, long endsAtMillis) {
      this(id, change, Optional.empty(), endsAtMillis);
    }
  }

  private enum Phase {
    INVITING,
    PREPARING,
    PROPOSING
  }

  /** One attempt for one epoch. */
  private static final class Round {
    private final Topology base;
    private final List<NodeId> nextCouncil;
    private final TreeMap<NodeId, Answer> answers = new TreeMap<>();
    private Phase phase = Phase.INVITING;
    private Topology value;
    private Ballot ballot = Ballot.NONE;
    private Question question;
    private long endsAtMillis;

    private Round(Topology base, Topology value, List<NodeId> nextCouncil) {
      this.base = base;
      this.value = value;
      this.nextCouncil = nextCouncil;
    }

    private List<NodeId> asked() {
      return phase == Phase.INVITING ? nextCouncil : base.council().stream().map(Seat::node).toList();
    }

    private boolean hasMajority() {
      return 2 * answers.size() > asked().size();
    }
  }

  /** @param votes as persisted; {@link AcceptorState#none} under a random seat if this node has lost its votes */
  public Agreement(NodeId self, Topology topology, AcceptorState votes, RandomGenerator random) {
    this.self = self;
    this.topology = topology;
    this.votes = votes;
    this.random = random;
    this.nextId = random.nextLong();
  }

  public Topology topology() {
    return topology;
  }

  public void onPeerUp(NodeId peer) {
    live.add(peer);
  }

  public void onPeerDown(NodeId peer) {
    live.remove(peer);
  }

  /** @param id the shell's number of the change, which {@link Ended} repeats */
  public List<TopologyEffect> change(long id, TopologyChange change, long timeoutMillis, Moment now) {
    var effects = new ArrayList<TopologyEffect>();
    wishes.add(new Wish(id, change, now.steadyMillis() + timeoutMillis));
    begin(now, effects);
    return effects;
  }

  public List<TopologyEffect> onTick(Moment now) {
    var effects = new ArrayList<TopologyEffect>();
    for (var wish : wishes.stream().filter(wish -> isOver(wish, now)).toList()) {
      round = wish == wishes.peek() ? null : round;
      wishes.remove(wish);
      if (wish.lost().isPresent() && !canDecide()) {
        decideAlone(wish.id(), wish.lost().get(), effects);
      } else {
        effects.add(new Ended(wish.id(), false));
      }
    }
    if (round != null && now.steadyMillis() >= round.endsAtMillis) {
      if (round.phase == Phase.INVITING && round.hasMajority()) {
        prepare(now, effects);
      } else {
        pause(now);
      }
    }
    if (wishes.isEmpty() && needsSeats()) {
      wishes.add(new Wish(0, this::reseated, now.steadyMillis() + VOTE_MILLIS));
    }
    if (!isLeftOver()) {
      leftOverSinceMillis = now.steadyMillis();
    } else if (wishes.isEmpty() && now.steadyMillis() - leftOverSinceMillis >= LEFT_OVER_MILLIS) {
      wishes.add(new Wish(0, Optional::of, now.steadyMillis() + VOTE_MILLIS));
    }
    begin(now, effects);
    return effects;
  }

  private boolean isOver(Wish wish, Moment now) {
    return now.steadyMillis() >= wish.endsAtMillis() || wish.lost().isPresent() && !canDecide();
  }

  /**
   * Whether this node has accepted an epoch that it does not follow. Its proposer may have answered an operator, and
   * then failed before any other node knew the result. So the acceptor completes the epoch.
   */
  private boolean isLeftOver() { return votes.epoch() > topology.epoch() && votes.value().isPresent(); }

  /** Whether this node has lost the votes of its seat, or is the whole council only because of a recovery. */
  private boolean needsSeats() {
    return topology.hasSeat(self)
        && (!hasVote() || topology.council().size() == 1 && nextCouncil(topology).size() > 1 && canDecide());
  }

  /** Each epoch names a whole council, with the present numbers of its seats. */
  private Optional<Topology> reseated(Topology present) {
    return needsSeats() ? Optional.of(present.withMembers(present.members())) : Optional.empty();
  }

  public List<TopologyEffect> onMessage(NodeId from, TopologyMessage message, Moment now) {
    var effects = new ArrayList<TopologyEffect>();
    switch (message) {
      case Question question -> effects.add(new Send(from, vote(question, effects)));
      case Answer answer -> onAnswer(from, answer, now, effects);
      case Wanted wanted when wanted.epoch() <= topology.epoch() -> effects.add(new Send(from, new Chosen(topology)));
      case Wanted later -> {
        // This node is behind, too.
      }
      case Chosen chosen -> follow(chosen.topology(), effects);
    }
    begin(now, effects);
    return effects;
  }

  // The acceptor.

  private TopologyMessage vote(Question question, List<TopologyEffect> effects) {
    return switch (question) {
      case Invite invite -> new Seated(invite.id(), votes.seat());
      case Prepare prepare when prepare.epoch() <= topology.epoch() -> new Chosen(topology);
      case Prepare prepare when prepare.epoch() > topology.epoch() + 1 -> new Behind(prepare.id());
      case Prepare prepare -> promise(prepare, effects);
      case Propose propose when propose.value().epoch() <= topology.epoch() -> new Chosen(topology);
      case Propose propose when propose.value().epoch() > topology.epoch() + 1 -> new Behind(propose.id());
      case Propose propose -> accept(propose, effects);
    };
  }

  private boolean hasVote() {
    return topology.council().contains(new Seat(self, votes.seat()));
  }

  private TopologyMessage promise(Prepare prepare, List<TopologyEffect> effects) {
    var present = votes.on(prepare.epoch());
    if (!hasVote() || !present.floor().isBelow(prepare.ballot())) {
      return new Refused(prepare.id(), present.floor());
    }
    save(present.promise(prepare.ballot()), effects);
    return new Promised(prepare.id(), present.accepted(), present.value());
  }

  private TopologyMessage accept(Propose propose, List<TopologyEffect> effects) {
    var present = votes.on(propose.value().epoch());
    if (!hasVote() || propose.ballot().isBelow(present.floor())) {
      return new Refused(propose.id(), present.floor());
    }
    save(present.accept(propose.ballot(), propose.value()), effects);
    return new Accepted(propose.id());
  }

  private void save(AcceptorState changed, List<TopologyEffect> effects) {
    votes = changed;
    effects.add(new SaveVotes(changed));
  }

  /** The same, with all that is known of the loss. */
  public List<TopologyEffect> recover(long id, ForcedTopology.Loss loss, long timeoutMillis, Moment now) {
    wishes.add(new Wish(id, Optional::of, Optional.of(loss), now.steadyMillis() + timeoutMillis));
    return onTick(now);
  }

  /**
   * Whether a majority of the council may vote, as far as this node knows. A member may not if it is down, or if its
   * disk was replaced before the others could give it a new seat. A majority of the next council must be up as well.
   * After a recovery that named too few lost nodes, it may be down for good.
   */
  private boolean canDecide() {
    long votes = topology.council().stream().map(Seat::node)
        .filter(node -> (node.equals(self) || isLive(node)) && !voteless.contains(node)).count();
    var next = nextCouncil(topology);
    long up = next.stream().filter(node -> node.equals(self) || isLive(node)).count();
    return 2 * votes > topology.council().size() && 2 * up > next.size();
  }

  /** All members get the topology that this node makes. */
  private void decideAlone(long id, ForcedTopology.Loss loss, List<TopologyEffect> effects) {
    var emptied = topology.council().stream().filter(seat -> seat.number() != Seat.UNKNOWN).map(Seat::node)
        .filter(voteless::contains).toList();
    // A member that was removed or replaced before may still own slots.
    var dead = topology.members().stream().filter(TopologyMember::isDead).map(TopologyMember::id)
        .filter(node -> !node.equals(self) && !isLive(node)).toList();
    var recovery = ForcedTopology.of(topology, loss.withLost(dead).withEmptied(emptied), new Seat(self, votes.seat()));
    if (recovery.slotsInDoubt() > 0 && !loss.isAccepted()) {
      effects.add(new Declined(id, recovery.slotsInDoubt()));
      return;
    }
    follow(recovery.topology(), effects);
    recovery.topology().members().stream().map(TopologyMember::id).filter(node -> !node.equals(self))
        .forEach(node -> effects.add(new Send(node, new Chosen(recovery.topology()))));
    effects.add(new Recovered(id, recovery.slotsInDoubt()));
  }

  /** Whether this node still has a change to bring about. */
  public boolean isBusy() { return !wishes.isEmpty(); }

  /** Takes a topology that was chosen, unless it is older or of another cluster. */
  private void follow(Topology chosen, List<TopologyEffect> effects) {
    boolean isOurs = chosen.cluster() == topology.cluster() || topology.epoch() == Topology.FIRST_EPOCH;
    if (isOurs && chosen.epoch() > topology.epoch()) {
      topology = chosen;
      voteless.clear();
      effects.add(new Follow(chosen));
    }
    if (round != null && round.base.epoch() < topology.epoch()) {
      round = null;
    }
  }

  // The proposer.

  private void begin(Moment now, List<TopologyEffect> effects) {
    while (round == null && !wishes.isEmpty() && now.steadyMillis() >= pausedUntilMillis) {
      var next = wishes.peek().change().on(topology);
      if (next.isEmpty()) {
        effects.add(new Ended(wishes.remove().id(), true));
      } else if (next.get().epoch() == topology.epoch()) {
        round = new Round(topology, topology, List.of());
        askForPromises(now, effects);
      } else {
        round = new Round(topology, next.get(), nextCouncil(next.get()));
        ask(new Invite(nextId++), INVITE_MILLIS, now, effects);
      }
    }
  }

  private List<NodeId> nextCouncil(Topology next) {
    return Council.of(next.members(), topology.council(), node -> node.equals(self) || isLive(node));
  }

  private boolean isLive(NodeId node) {
    return live.contains(node);
  }

  /** Asks this node last, so that the others get the question even if its own vote cannot be stored. */
  private void ask(Question question, long millis, Moment now, List<TopologyEffect> effects) {
    round.question = question;
    round.answers.clear();
    round.endsAtMillis = now.steadyMillis() + millis;
    for (var node : round.asked()) {
      if (!node.equals(self)) {
        effects.add(new Send(node, question));
      }
    }
    if (round.asked().contains(self)) {
      effects.add(new Send(self, vote(question, effects)));
    }
  }

  private void onAnswer(NodeId from, Answer answer, Moment now, List<TopologyEffect> effects) {
    if (round == null || answer.id() != round.question.id() || !round.asked().contains(from)) {
      return;
    }
    switch (answer) {
      case Behind behind -> {
        effects.add(new Send(from, new Chosen(round.base)));
        effects.add(new Send(from, round.question));
      }
      case Refused refused -> {
        highest = Ballot.max(highest, refused.floor());
        if (refused.floor().isNone()) {
          voteless.add(from);
        } else {
          pause(now);
        }
      }
      case Seated seated -> {
        round.answers.put(from, seated);
        if (round.answers.size() == round.nextCouncil.size()) {
          prepare(now, effects);
        }
      }
      case Promised promised -> {
        round.answers.put(from, promised);
        if (round.hasMajority()) {
          propose(now, effects);
        }
      }
      case Accepted accepted -> {
        round.answers.put(from, accepted);
        if (round.hasMajority()) {
          conclude(effects);
        }
      }
    }
  }

  /** A member that did not answer keeps its vote, if it had one and has not lost its votes. */
  private Seat presentSeat(NodeId node) {
    return round.base.council().stream().filter(seat -> seat.node().equals(node)).findFirst()
        .orElse(new Seat(node, Seat.UNKNOWN));
  }

  /** The next council is known now. */
  private void prepare(Moment now, List<TopologyEffect> effects) {
    var seats = new ArrayList<Seat>();
    for (var node : round.nextCouncil) {
      seats.add(round.answers.get(node) instanceof Seated seated ? new Seat(node, seated.seat()) : presentSeat(node));
    }
    round.value = round.value.withCouncil(seats);
    askForPromises(now, effects);
  }

  private void askForPromises(Moment now, List<TopologyEffect> effects) {
    round.ballot = newBallot(now);
    round.phase = Phase.PREPARING;
    ask(new Prepare(nextId++, round.base.epoch() + 1, round.ballot), VOTE_MILLIS, now, effects);
  }

  private Ballot newBallot(Moment now) {
    highest = new Ballot(Math.max(highest.counter() + 1, now.wallMillis()), random.nextLong());
    return highest;
  }

  private void propose(Moment now, List<TopologyEffect> effects) {
    var latest = Ballot.NONE;
    for (var answer : round.answers.values()) {
      if (answer instanceof Promised promised && latest.isBelow(promised.accepted())) {
        latest = promised.accepted();
        round.value = promised.value().orElseThrow();
      }
    }
    if (round.value == round.base) {
      // No majority has accepted a later epoch, and this was all that the node wanted to know.
      round = null;
      effects.add(new Ended(wishes.remove().id(), true));
      return;
    }
    round.phase = Phase.PROPOSING;
    ask(new Propose(nextId++, round.ballot, round.value), VOTE_MILLIS, now, effects);
  }

  private void conclude(List<TopologyEffect> effects) {
    var chosen = round.value;
    var concerned = new TreeSet<>(round.asked());
    chosen.council().forEach(seat -> concerned.add(seat.node()));
    if (chosen.users().epoch() == chosen.epoch()) {
      // A user who was deleted loses the connections to all nodes.
      chosen.members().forEach(member -> concerned.add(member.id()));
    }
    // Nobody else tells a member that it has been removed.
    round.base.members().stream().map(TopologyMember::id).filter(id -> !chosen.hasMember(id)).forEach(concerned::add);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (chosen.since().of(slot) == chosen.epoch()) {
        concerned.addAll(chosen.owners().of(slot).first(0));
        concerned.addAll(chosen.moving().of(slot).first(0));
      }
    }
    concerned.remove(self);
    follow(chosen, effects);
    concerned.forEach(node -> effects.add(new Send(node, new Chosen(chosen))));
  }

  /** Another proposer may be at work, so this one waits for a random time. */
  private void pause(Moment now) {
    round = null;
    pausedUntilMillis = now.steadyMillis() + 1 + random.nextLong(LONGEST_PAUSE_MILLIS);
  }
}
