package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.HeldValues;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.operation.StalenessBounds;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.runtime.effect.Bundles;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;

/** One event of a {@link Coordinator}. It turns what the coordinations ask for during this event into effects. */
final class CoordinatorEvent implements EventContext {
  private final Coordinator coordinator;
  final Moment now;
  final List<Effect> effects = new ArrayList<>(4);

  CoordinatorEvent(Coordinator coordinator, Moment now) {
    this.coordinator = coordinator;
    this.now = now;
  }

  /** All effects, with one message for each destination. */
  List<Effect> bundled() {
    coordinator.values.grant(this);
    return Bundles.of(effects);
  }

  @Override
  public void open(Request request, ReplyTarget target) {
    openIfAny(coordinator.operations.of(request, target, this));
  }

  @Override
  public void write(Request.Write write, ReplyTarget target) {
    afterPause(write, target, later -> later.open(write, target));
  }

  @Override
  public void writeAt(NodeId replica, Request.Write write, ReplyTarget target) {
    afterPause(write, target, later -> coordinator.writes.add(write, replica, target, later));
  }

  private void afterPause(Request.Write write, ReplyTarget target, Consumer<EventContext> start) {
    if (coordinator.paused.takes(write, this)) {
      coordinator.paused.add(write, target, start, this);
    } else {
      start.accept(this);
    }
  }

  @Override
  public void openHere(Request.ToReplica request, ReplyTarget target) {
    openIfAny(coordinator.operations.here(request, target, this));
  }

  /** @param operation null if the request waits for another one */
  private void openIfAny(Coordination operation) {
    if (operation != null) {
      open(operation);
    }
  }

  @Override
  public void open(Coordination operation) {
    coordinator.open.add(operation, this);
    operation.start(this);
  }

  @Override
  public void ask(Coordination operation, NodeId replica, StoreStep step) {
    long id = coordinator.open.expect(operation, replica, step, now);
    effects.add(replica.equals(coordinator.self)
        ? new Effect.Store(id, EpochStep.of(operation.epoch(), step, coordinator.ring))
        : new Effect.Send(replica, new PeerMessage.Perform(id, deadline(operation), seenHlc(),
            EpochStep.of(operation.epoch(), step, coordinator.ring))));
  }

  @Override
  public List<NodeId> askThrough(Coordination operation, List<NodeId> replicas, StoreStep step) {
    var centers = new LinkedHashMap<String, List<NodeId>>();
    replicas
        .forEach(it -> centers.computeIfAbsent(coordinator.ring.dataCenter(it), center -> new ArrayList<>()).add(it));
    var others = new ArrayList<NodeId>();
    centers.values().forEach(nodes -> {
      var first = ReplicaOrder.of(nodes, this).at(0);
      nodes.remove(first);
      if (nodes.isEmpty()) {
        ask(operation, first, step);
      } else {
        var perform = new PeerMessage.Perform(coordinator.open.expect(operation, first, step, now), deadline(operation),
            seenHlc(), EpochStep.of(operation.epoch(), step, coordinator.ring));
        effects.add(new Effect.Send(first, new PeerMessage.Spread(perform, nodes.stream()
            .map(node -> new PeerMessage.Spread.Further(node,
                coordinator.open.expectIndirect(operation, node, step, step.valueBytes(), now)))
            .toList())));
        others.addAll(nodes);
      }
    });
    return others;
  }

  @Override
  public void tell(NodeId replica, StoreStep step) {
    effects.add(replica.equals(coordinator.self)
        ? new Effect.Store(Effect.Store.UNANSWERED, step)
        : new Effect.Send(replica, new PeerMessage.Perform(Effect.Store.UNANSWERED,
            now.wallMillis() + coordinator.config.timeoutMillis(), seenHlc(), step)));
  }

  @Override
  public void onSeen(long hlc) {
    coordinator.clock.fold(hlc, now);
  }

  @Override
  public boolean isOpen(Coordination operation) {
    return coordinator.open.isOpen(operation);
  }

  @Override
  public void passBack(long origin, long id, StoreAnswer answer) {
    answer(origin, id, answer);
  }

  @Override
  public void forward(Coordination operation, NodeId replica, Request.Execute request) {
    long id = coordinator.open.expectIndirect(operation, replica, null, request.work().bytes(), now);
    effects.add(new Effect.Send(replica, new PeerMessage.Forward(id, deadline(operation), seenHlc(), request)));
  }

  private long deadline(Coordination operation) {
    return now.wallMillis() + operation.timeoutMillis(coordinator.config);
  }

  @Override
  public void reply(Coordination operation, Outcome outcome) {
    operation.onReplied();
    boolean isTimed = coordinator.times != null && !operation.spent().isNothing();
    reply(operation.target(), isTimed ? passOn(operation.spent(), operation.target(), outcome) : outcome);
  }

  private Outcome passOn(Spent spent, ReplyTarget target, Outcome outcome) {
    switch (target) {
      case ReplyTarget.Client client -> coordinator.times.accept(spent, client.request());
      case ReplyTarget.Reader reader -> coordinator.times.accept(spent, reader.request());
      case ReplyTarget.Part part -> part.whole().spend(spent);
      case ReplyTarget.Peer peer -> {
        return outcome instanceof Outcome.Executed executed ? executed.after(spent) : outcome;
      }
      case ReplyTarget.None none -> {
      }
    }
    return outcome;
  }

  @Override
  public void reply(ReplyTarget target, Outcome outcome) {
    switch (target) {
      case ReplyTarget.Client client -> effects.add(new Effect.Reply(client.request(), outcome));
      case ReplyTarget.Reader reader -> {
        effects.add(new Effect.Reply(reader.request(), outcome));
        coordinator.reads.onAnswered(reader, this);
      }
      case ReplyTarget.Peer peer ->
        effects.add(new Effect.Answer(peer.origin(), new PeerMessage.Forwarded(peer.id(), seenHlc(), outcome)));
      case ReplyTarget.None none -> {
      }
      case ReplyTarget.Part part -> {
        if (coordinator.open.isOpen(part.whole())) {
          noteLongWait(part.whole(), outcome);
          part.whole().onPart(part.number(), outcome, this);
        }
      }
    }
  }

  /** @param outcome of an executor, for the operation */
  void noteLongWait(Coordination operation, Outcome outcome) {
    if (Outcome.LacksTime.FOR_LONG_WORK.equals(outcome)) {
      onWait(operation);
    }
  }

  /** After its reply, the number of a request may belong to another one. */
  void onWait(Coordination operation) {
    switch (operation.isAwaited() ? operation.target() : null) {
      case ReplyTarget.Client client -> coordinator.waits.accept(client.request());
      case ReplyTarget.Reader reader -> coordinator.waits.accept(reader.request());
      case ReplyTarget.Part part when coordinator.open.isOpen(part.whole()) -> onWait(part.whole());
      case null, default -> {
      }
    }
  }

  void answer(long origin, PeerMessage.Forward forward, Outcome outcome) {
    effects.add(new Effect.Answer(origin, new PeerMessage.Forwarded(forward.id(), seenHlc(), outcome)));
  }

  void answer(long origin, long id, StoreAnswer answer) {
    effects.add(new Effect.Answer(origin, new PeerMessage.Performed(id, seenHlc(), answer)));
  }

  /** Whether a peer's request came after its deadline, by more than two clocks may differ. */
  boolean isLate(PeerMessage.Ask ask) {
    boolean late = now.wallMillis() > ask.deadlineMillis() + coordinator.config.maxSkewMillis();
    if (late) {
      announce(Effect.Event.REFUSED_LATE);
    }
    return late;
  }

  @Override
  public void end(Coordination operation) {
    coordinator.open.end(operation, now);
    coordinator.values.release(operation);
  }

  @Override
  public void dropCalls(Coordination operation) {
    coordinator.open.dropCalls(operation, now);
  }

  @Override
  public void wakeAfter(Coordination operation, long millis) {
    coordinator.open.wakeAt(now.steadyMillis() + millis, operation);
  }

  @Override
  public void lateAfter(Coordination operation, long millis) {
    coordinator.open.lateAt(now.steadyMillis() + millis, operation);
  }

  @Override
  public void announce(Effect.Event event) {
    effects.add(new Effect.Announce(event));
  }

  @Override
  public Moment now() {
    return now;
  }

  @Override
  public NodeId self() {
    return coordinator.self;
  }

  @Override
  public Ring ring() {
    return coordinator.ring;
  }

  @Override
  public int format() {
    return coordinator.format;
  }

  @Override
  public CoordinatorConfig config() {
    return coordinator.config;
  }

  @Override
  public Requirements requirements() {
    return coordinator.requirements;
  }

  @Override
  public StalenessBounds stalenessBounds() {
    return coordinator.stalenessBounds;
  }

  @Override
  public HeldValues values() {
    return coordinator.values;
  }

  @Override
  public boolean isLive(NodeId node) {
    return coordinator.isLive(node);
  }

  @Override
  public boolean isSlow(NodeId node) {
    return coordinator.open.estimates().isSlow(node, now);
  }

  @Override
  public boolean isBehind(NodeId node) {
    return coordinator.open.estimates().isBehind(node, now)
        || (!fitness(node).keepsUp() && !node.equals(coordinator.self));
  }

  @Override
  public Fitness fitness(NodeId node) {
    return coordinator.unfit.getOrDefault(node, Fitness.FIT);
  }

  @Override
  public PeerEstimates estimates() {
    return coordinator.estimates();
  }

  @Override
  public long silentMillis(NodeId node) {
    return coordinator.open.estimates().silentMillis(node, now);
  }

  @Override
  public boolean isCatchingUp(int slot) {
    return coordinator.isCatchingUp.test(slot);
  }

  @Override
  public List<NodeId> unsettledVoters() {
    return coordinator.unsettledVoters.get();
  }

  @Override
  public boolean needsProof(int slot) {
    return coordinator.gate.needsProof(slot);
  }

  @Override
  public boolean isCrowded() { return coordinator.open.size() > coordinator.config.maxOpen() / 4; }

  @Override
  public long expectedMillis(NodeId node) {
    return coordinator.open.estimates().expectedMillis(node);
  }

  @Override
  public long seenHlc() {
    return coordinator.clock.last();
  }

  @Override
  public long furthestHlc() {
    return Hlc.atMillis(now.wallMillis() + coordinator.config.maxSkewMillis() + 1) - 1;
  }
}
