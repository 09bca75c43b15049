package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.commit.executor.Executor;
import dev.torc.cluster.commit.ordered.ContendedWrites;
import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SharedSlots;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.ReadStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.Coordination.Failure;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.HeldValues;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.operation.StalenessBounds;
import dev.torc.cluster.quorum.read.CoalescedReads;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.quorum.write.PassOnCoordination;
import dev.torc.cluster.quorum.write.WriteQueue;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * All open requests of one event loop, and the steps that this node performs as a replica for other coordinators.
 *
 * <p>
 * One request runs as follows. {@link #onRequest} opens a {@link Coordination}, which asks stores and peers through its
 * {@link EventContext}. {@link #onStored} and {@link #onPeerMessage} pass each answer to the coordination that asked.
 * {@link #onTick} calls it at its deadlines. The coordination replies and ends. All decisions about the request are in
 * the coordination.
 *
 * <p>
 * Each method returns the effects of one event. No message of a peer or a client makes a method throw. Nothing is sent
 * to a peer that is down. {@link #onUndelivered} and {@link #onPeerDown} report a peer that only seemed to be up.
 */
public final class Coordinator {
  private static final String RINGS_DIFFER = "the nodes do not agree on the ring yet";

  // The fields without a modifier are read by CoordinatorEvent.
  final NodeId self;
  final CoordinatorConfig config;
  final HybridClock clock;
  final OpenOperations open;
  private final Executor executor;
  private final ContendedWrites contended = new ContendedWrites();
  final PausedWrites paused = new PausedWrites(contended);
  final ProofGate gate = new ProofGate();
  final HeldValues values = new HeldValues();
  final Operations operations;
  final StalenessBounds stalenessBounds = new StalenessBounds();
  final CoalescedReads reads = new CoalescedReads();
  final WriteQueue writes = new WriteQueue(contended::takes, gate::mayStamp);
  final TreeSet<NodeId> live = new TreeSet<>();
  final TreeMap<NodeId, Fitness> unfit = new TreeMap<>();
  private final AwaitedTopology awaited = new AwaitedTopology();
  Ring ring;
  private SharedSlots shared;
  private boolean trustsClock = true;
  int format = Format.SIXTH;
  Requirements requirements;
  IntPredicate isCatchingUp = slot -> false;
  Supplier<List<NodeId>> unsettledVoters = List::of;
  /** Null unless the times of requests are reported. */
  ObjLongConsumer<Spent> times;
  LongConsumer waits = request -> {};

  /**
   * @param clock the highest HLC that this coordinator has seen; the store has its own clock for dots
   * @param ring empty until the node may serve requests
   */
  public Coordinator(NodeId self, CoordinatorConfig config, HybridClock clock, Ring ring, RandomGenerator random) {
    this.self = self;
    this.config = config;
    this.clock = clock;
    this.requirements = new Requirements(DefaultLevels.AUTO, config.maxTimeoutMillis(), () -> PolicyTable.EMPTY);
    this.open = new OpenOperations(random.nextLong(),
        new PeerEstimates(self, config.speculateAfterMillis(), config.timeoutMillis()));
    this.executor = new Executor(random);
    this.operations = new Operations(executor, writes);
    follow(ring);
  }

  // What the node knows of the cluster.

  /** Also performs the requests that waited for this topology. */
  public List<Effect> onRing(Ring newRing, Moment now) {
    follow(newRing);
    var event = event(now);
    awaited.takeEarly().forEach(it -> perform(it.origin(), it.perform(), event));
    awaited.takeOutdated().stream().filter(AwaitedTopology.Outdated::isCurrent)
        .forEach(it -> onMoved(it.call(), ring.epoch(), event));
    return event.bundled();
  }

  private void follow(Ring newRing) {
    ring = newRing;
    shared = new SharedSlots(newRing, self);
  }

  /** The operation continues when this node follows a later topology than the one by which it chose the replica. */
  private void onMoved(Call.OfOperation call, long epoch, CoordinatorEvent event) {
    if (ring.epoch() > call.operation().epoch()) {
      if (open.isOpen(call.operation())) {
        call.operation().onMoved(call.replica(), event);
      }
    } else {
      awaited.add(call);
      if (awaited.mustAsk(epoch, event.now)) {
        event.effects.add(new Effect.Send(call.replica(), wanted(epoch)));
      }
    }
  }

  /** @param isTrusted whether this node's clock is close enough to its peers' clocks to stamp writes */
  public void onClock(boolean isTrusted) {
    trustsClock = isTrusted;
  }

  /** Takes the report of a peer, or of this node. */
  public void onFitness(NodeId node, Fitness fitness) {
    unfit.compute(node, (same, before) -> fitness.equals(Fitness.FIT) ? null : fitness);
  }

  public boolean isLive(NodeId node) {
    return node.equals(self) || live.contains(node);
  }

  /** @param ofCluster the lowest format of all members; format 6 until this is called */
  public void onFormat(int ofCluster) {
    format = ofCluster;
  }

  public int format() {
    return format;
  }

  /** Until this is called, no key has a policy. */
  public void onPolicies(Requirements ofKeys) {
    requirements = ofKeys;
  }

  /** @param lacking whether this node's store lacks records of a slot; called for each decision that depends on it */
  public void onSlots(IntPredicate lacking) {
    isCatchingUp = lacking;
  }

  public void onLedger(LedgerState own) {
    unsettledVoters = own::unsettled;
  }

  /**
   * Both are called for each decision that depends on them.
   *
   * @param needsProof as {@link dev.torc.cluster.data.storage.slot.SlotStates#needsProof} of this node's store
   */
  public void onProof(IntPredicate needsProof, Supplier<ProofState> state) {
    gate.follow(needsProof, state);
  }

  /**
   * A client has seen a write of this time, so its next write must have a later one. A time too far ahead of this
   * node's clock is ignored.
   */
  public void onSeen(long hlc, Moment now) {
    clock.fold(hlc, now);
  }

  /**
   * From now on, the times of requests are reported, also to the peers whose requests this node executes.
   *
   * @param listener gets those of a client's request with its number, before its outcome
   */
  public void reportTimes(ObjLongConsumer<Spent> listener) {
    times = listener;
  }

  /** @param listener gets the number of a client's request that begins to wait for a lock or for long work */
  public void reportWaits(LongConsumer listener) {
    waits = listener;
  }

  /** @param bytes of stored data that the open operations may hold together */
  public void limitValues(long bytes) {
    values.limitTo(bytes);
  }

  /** The links of this event loop report their bytes and round trips to it. */
  public PeerEstimates estimates() {
    return open.estimates();
  }

  /** The round trip to the farthest peer that is up. */
  public long farthestMillis() {
    return estimates().farthestMillis(List.copyOf(live));
  }

  /** For the settings of this event loop's executor. */
  public Executor executor() {
    return executor;
  }

  public void onPeerUp(NodeId peer) {
    live.add(peer);
    open.estimates().onUp(peer);
  }

  /** The peer is about to stop. It still answers what it was asked, but gets nothing new. */
  public void onPeerStopping(NodeId peer) {
    live.remove(peer);
  }

  /** The peer cannot be reached. It may have performed what it was asked. */
  public List<Effect> onPeerDown(NodeId peer, Moment now) {
    live.remove(peer);
    var event = event(now);
    for (var call : open.callsTo(peer)) {
      fail(call.id(), Failure.LOST, event);
    }
    return event.bundled();
  }

  // Requests of this node's clients.

  /** @param request the shell's number of the request, which the reply carries */
  public List<Effect> onRequest(long request, Request asked, Moment now) {
    var event = event(now);
    accept(request, asked, event);
    return event.bundled();
  }

  /**
   * Several requests in one event, so that each peer gets one message for all of them. Each request is accepted or
   * refused separately.
   *
   * @param requests the shell's numbers, one for each request
   */
  public List<Effect> onRequests(long[] requests, List<? extends Request> asked, Moment now) {
    var event = event(now);
    for (int i = 0; i < requests.length; i++) {
      accept(requests[i], asked.get(i), event);
    }
    return event.bundled();
  }

  private void accept(long request, Request asked, CoordinatorEvent event) {
    var unproven = gate.refusal(asked);
    if (unproven.isPresent()) {
      event.effects.add(new Effect.Reply(request, unproven.get()));
    } else if (ring.isEmpty()) {
      event.effects.add(new Effect.Reply(request, new Outcome.Refused(Reason.LOADING, "the cluster is forming")));
    } else if (!trustsClock || isFull()) {
      event.effects.add(new Effect.Reply(request, trustsClock ? full() : clockIsOff()));
    } else if (asked instanceof Request.Write write) {
      event.write(write, new ReplyTarget.Client(request));
    } else if (asked instanceof Request.Read read) {
      stalenessBounds.copies().onRead(read, event.now.steadyMillis());
      var reader = new ReplyTarget.Reader(request, read);
      if (!reads.isJoined(reader, event)) {
        event.open(read, reader);
      }
    } else {
      event.open(asked, new ReplyTarget.Client(request));
    }
  }

  private boolean isFull() { return open() >= config.maxOpen(); }

  private Outcome full() {
    return new Outcome.Refused(Reason.BUSY,
        "more than " + config.maxOpen() + " requests are waiting (twice request.max-in-flight)");
  }

  private static Outcome clockIsOff() {
    return new Outcome.Refused(Reason.CLOCK,
        "this node's clock is too far from its peers' (clock.max-skew), ask another node");
  }

  // Messages of peers: their requests, and their answers to this node's requests.

  /** @param origin the connection that the message came by; negative for another event loop of this node */
  public List<Effect> onPeerMessage(long origin, PeerMessage message, Moment now) {
    var event = event(now);
    if (!clock.fold(message.hlc(), now)) {
      event.announce(Effect.Event.CLOCK_TOO_FAR_AHEAD);
    }
    switch (message) {
      case PeerMessage.Single single -> take(origin, single, event);
      case PeerMessage.Together together -> together.parts().forEach(part -> take(origin, part, event));
      case PeerMessage.Notice other -> {
        // The shell passes it to its clients.
      }
    }
    return event.bundled();
  }

  private void take(long origin, PeerMessage.Single message, CoordinatorEvent event) {
    switch (message) {
      case PeerMessage.Perform perform -> perform(origin, perform, event);
      case PeerMessage.Spread spread -> {
        perform(origin, spread.perform(), event);
        spread.further().forEach(it -> event.open(new PassOnCoordination(origin, spread, it, event)));
      }
      case PeerMessage.Forward forward -> coordinate(origin, forward, event);
      case PeerMessage.Performed done -> onPerformed(done, event);
      case PeerMessage.OfTopology other -> {
        // The shell passes it to the agreement on the topology.
      }
      case PeerMessage.Forwarded done -> {
        if (open.answered(done.id(), 0, event.now) instanceof Call.OfOperation call) {
          estimates().onOrderedAnswer(call.replica(), event.now);
          if (done.outcome() instanceof Outcome.Executed executed) {
            call.operation().spend(executed.spent());
          }
          event.noteLongWait(call.operation(), done.outcome());
          call.operation().onForwarded(done.outcome(), event);
        }
      }
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void onPerformed(PeerMessage.Performed done, CoordinatorEvent event) {
    var answer = done.answer().withoutLoss();
    if (answer != done.answer() && open.expected(done.id()) instanceof Call.OfOperation call) {
      call.operation().onLostSynced(call.replica());
    }
    onAnswer(done.id(), answer, event);
  }

  /** A peer that does not coordinate the request itself forwarded it to this replica. */
  private void coordinate(long origin, PeerMessage.Forward forward, CoordinatorEvent event) {
    var replicas = ring.preferenceList(forward.request().key().slot(), forward.request().terms().replicas());
    var unproven = gate.refusal(forward.request());
    if (event.isLate(forward)) {
      event.answer(origin, forward, Refusals.of(Refusals.LATE));
    } else if (unproven.isPresent()) {
      event.answer(origin, forward, unproven.get());
    } else if (!trustsClock) {
      event.answer(origin, forward, clockIsOff());
    } else if (isFull()) {
      event.answer(origin, forward, full());
    } else if (ring.isEmpty() || (!replicas.contains(self) && !(forward.request() instanceof Request.Execute))) {
      event.answer(origin, forward, new Outcome.Refused(Reason.BUSY, RINGS_DIFFER));
    } else if (origin >= 0 && forward.request() instanceof Request.Execute it && Routes.declines(it, event)) {
      event.announce(Effect.Event.EXECUTION_DECLINED);
      event.answer(origin, forward, Routes.DECLINED);
    } else {
      event.openHere(forward.request(), new ReplyTarget.Peer(origin, forward.id()));
    }
  }

  /** This node's store performs a step for a peer's coordination, unless the two nodes have different rings. */
  private void perform(long origin, PeerMessage.Perform perform, CoordinatorEvent event) {
    if (event.isLate(perform)) {
      event.answer(origin, perform.id(), Refusals.LATE);
      return;
    }
    long id = perform.id();
    if (id == Effect.Store.UNANSWERED) {
      event.effects.add(new Effect.Store(id, perform.step()));
      return;
    }
    long epoch = EpochStep.epochOf(perform.step());
    if (epoch > ring.epoch()) {
      wait(origin, perform, event);
      return;
    }
    switch (EpochStep.within(perform.step())) {
      case TreeStep.Compare step when epoch > Topology.FIRST_EPOCH && step.isWithinSlots() -> event.effects.add(
          new Effect.Store(open.expectFor(origin, id), EpochStep.of(epoch, step.among(SlotSet.ALL))));
      case TreeStep step when step.scope().ring() != ring.digest() -> refuseOtherRing(origin, id, event);
      // The slots follow from the ring, so the message does not contain them.
      case TreeStep.Compare step -> event.effects.add(new Effect.Store(open.expectFor(origin, id),
          step.among(shared.with(step.scope().asker(), step.scope().replicas()))));
      case StoreStep step when perform.isOfTask() ->
        event.effects.add(new Effect.Store(open.expectFor(origin, id), perform.step(), true));
      case LoanStep.Take take when !gate.mayLend(take.key().slot()) ->
        event.effects.add(new Effect.Store(open.expectFor(origin, id), EpochStep.of(epoch, take.withoutActor())));
      case StoreStep.Merge step ->
        event.effects.add(
            new Effect.Store(open.expectMergeFor(origin, id, self, step, event.now),
                EpochStep.of(epoch, step)));
      default -> event.effects.add(new Effect.Store(open.expectFor(origin, id), perform.step()));
    }
  }

  /** Beyond the limit the peer gets no answer, and asks again. */
  private void wait(long origin, PeerMessage.Perform perform, CoordinatorEvent event) {
    if (awaited.peers() < config.maxOpen()) {
      awaited.add(new AwaitedTopology.Early(origin, perform));
    }
    long epoch = EpochStep.epochOf(perform.step());
    if (awaited.mustAsk(epoch, event.now)) {
      event.effects.add(new Effect.Answer(origin, wanted(epoch)));
    }
  }

  private PeerMessage wanted(long epoch) {
    return new PeerMessage.OfTopology(0, clock.last(), self, new TopologyMessage.Wanted(epoch));
  }

  private static void refuseOtherRing(long origin, long id, CoordinatorEvent event) {
    event.answer(origin, id, new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, RINGS_DIFFER));
  }

  // Answers of this node's store.

  /** Several answers in one event, so that each peer gets one message for all of them. */
  public List<Effect> onStored(long[] tickets, List<StoreAnswer> answers, Moment now) {
    var event = event(now);
    for (int i = 0; i < tickets.length; i++) {
      onAnswer(tickets[i], answers.get(i), event);
    }
    return event.bundled();
  }

  /** A store's answer, this node's or a peer's, goes to the coordination or the peer that waits for it. */
  private void onAnswer(long id, StoreAnswer answer, CoordinatorEvent event) {
    if (answer instanceof StoreAnswer.Stored stored) {
      clock.fold(stored.dot().hlc(), event.now);
    }
    if (answer instanceof StoreAnswer.Locked locked && open.expected(id) instanceof Call.OfOperation call) {
      if (admitted(call, locked, event) instanceof StoreAnswer.Failed refusal) {
        onAnswer(id, refusal, event);
      } else {
        onLocked(call, locked, event);
      }
      return;
    }
    switch (open.answered(id, AnswerSizes.sent(answer), event.now)) {
      case Call.OfOperation call when answer instanceof StoreAnswer.Moved moved -> onMoved(call, moved.epoch(), event);
      case Call.OfOperation call -> {
        if (call.step() instanceof BatchStep) {
          estimates().onOrderedAnswer(call.replica(), event.now);
        }
        boolean isOfDisk = answer instanceof StoreAnswer.Failed failed && failed.isOfDisk();
        if (isOfDisk && call.replica().equals(self)) {
          executor.onDiskFailed(event.now);
        } else if (isOfDisk || answer instanceof StoreAnswer.CatchingUp) {
          open.estimates().onCatchingUp(call.replica(), event.now);
        }
        if (call.replica().equals(self)) {
          call.operation().spend(Spent.onDisk(event.now.steadyMillis() - call.askedAt()));
        }
        call.operation().onAnswer(call.replica(), admitted(call, answer, event), event);
      }
      case Call.OfPeer peer -> event.answer(peer.origin(), peer.id(), answer);
      case Call.OfWriter peer ->
        event.answer(peer.origin(), peer.id(), event.needsProof(peer.slot()) ? answer.withLoss() : answer);
      case null -> {
      }
    }
  }

  /** Only a read can be refused afterwards. */
  private StoreAnswer admitted(Call.OfOperation call, StoreAnswer answer, CoordinatorEvent event) {
    return call.step() instanceof ReadStep
        ? values.admit(call.operation().holder(event), answer, AnswerSizes.of(answer))
        : answer;
  }

  /** The request stays open until the answer counts. */
  private void onLocked(Call.OfOperation call, StoreAnswer.Locked locked, CoordinatorEvent event) {
    if (locked.isContended() && call.step() instanceof StoreStep.OnKey write) {
      contended.onContended(write.key(), event.now);
    }
    long patienceMillis = locked.batches().isEmpty() ? 0 : call.operation().lockPatienceMillis(event);
    if (patienceMillis == 0) {
      onAnswer(call.id(), locked.answer(), event);
    } else {
      open.onLocked(call, AnswerSizes.sent(locked), event.now);
      call.operation().onLocked(call.replica());
      event.onWait(call.operation());
      var wait = new LockWait(call, locked, patienceMillis, event,
          (answer, later) -> onAnswer(call.id(), answer, (CoordinatorEvent) later));
      // A request may wait at each of its replicas, so the waits have a limit of their own.
      if (open() - config.maxOpen() < config.maxOpen() / 2) {
        event.open(wait);
      } else {
        wait.onTimeout(event);
      }
    }
  }

  // Rounds of the executor.

  /** Whether the shell must call {@link #onRoundDue}. It may first handle other events, so that the round is larger. */
  public boolean wantsRound() {
    return executor.wantsRound();
  }

  public boolean reachesMajority(Key key, Moment now) {
    var event = event(now);
    return event.place(key).hasMajority(event::isLive);
  }

  public List<Effect> onRoundDue(Moment now) {
    var event = event(now);
    executor.beginRound(event).ifPresent(event.effects::add);
    return event.bundled();
  }

  /** As {@link Executor#look}. */
  public List<Effect> onLook(StoreStep.Look look, Consumer<StoreAnswer> answer, Moment now) {
    var event = event(now);
    executor.look(look, answer, event);
    return event.bundled();
  }

  /** @param fault the exception that has ended the round of {@link Effect.Execute}, if any */
  public List<Effect> onRound(Round<?> round, Optional<String> fault, Moment now) {
    var event = event(now);
    executor.onRound(round, fault, event);
    return event.bundled();
  }

  // Failures and deadlines.

  /** A message of this coordinator, or a part of one, was dropped before it left the node. */
  public List<Effect> onUndelivered(long id, Moment now) {
    var event = event(now);
    fail(id, Failure.UNDELIVERED, event);
    return event.bundled();
  }

  private void fail(long id, Failure failure, CoordinatorEvent event) {
    if (open.lost(id, event.now) instanceof Call.OfOperation call) {
      call.operation().onFailure(call.replica(), failure, event);
    }
  }

  /**
   * Calls what is due. The shell calls this about every 10 ms while anything is open. After a gap of
   * {@value PeerEstimates#PAUSED_MILLIS} ms the node counts as having been paused.
   */
  public List<Effect> onTick(Moment now) {
    var event = event(now);
    executor.onTick(event);
    open.wake(event);
    return event.bundled();
  }

  /** How many operations are open, and how many requests wait for an operation that they share. */
  public int open() {
    return open.size() + reads.waiting() + writes.waiting() + paused.waiting();
  }

  /** Whether an outcome that is still due may depend on the answer to the message with this id. */
  public boolean isAwaited(long id) {
    return open.isAwaited(id);
  }

  /** How many answers are expected, for this node's operations and for peers. */
  public int openCalls() {
    return open.calls();
  }

  private CoordinatorEvent event(Moment now) {
    if (open.size() > 0) {
      estimates().onBusy(now);
    } else {
      estimates().onAwake(now);
    }
    return new CoordinatorEvent(this, now);
  }
}
