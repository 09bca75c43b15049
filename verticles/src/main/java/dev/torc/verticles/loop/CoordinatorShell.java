package dev.torc.verticles.loop;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.time.Pulse;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.runtime.effect.Bundles;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StorageShard;
import dev.torc.verticles.time.NodeClock;
import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one event loop's coordinator and performs its effects. Must be called only on that loop. */
public final class CoordinatorShell implements PeerEvents, Requests {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorShell.class);
  /** After an exception in the coordinator, the requests that it has not touched get this time for their outcomes. */
  private static final long AFTER_FAULT_MILLIS = 3_000;

  /** The reads of all loops together may hold so many times what one request may fetch. */
  private static final int HELD_FOR_FETCHED = 2;

  private final Coordinator coordinator;
  private final StoreLinks stores;
  private final LoopTurn turn;
  private final NodeClock clock;
  private final Consumer<Effect.Event> announce;
  private final LongConsumer undelivered = this::onUndelivered;
  private final LongPredicate isAwaited;
  private final Context context;
  private ExecutorThread executor;
  private LoopRelay relay;
  private ExecutorLoad.Meter load;
  private NodeId self;
  private int number;
  private boolean isRoundDue;
  private Peers peers;
  private Pulse pulse;
  private final OpenRequests waiting = new OpenRequests();
  /** When the last request began. */
  private Moment requested;

  /** @param announce receives each event, on the loop */
  public CoordinatorShell(Coordinator coordinator, List<StorageShard> stores, Context context, LoopTurn turn,
      ValueSizes sizes, Consumer<Effect.Event> announce) {
    this.coordinator = coordinator;
    this.isAwaited = coordinator::isAwaited;
    coordinator.reportTimes(waiting::onSpent);
    coordinator.reportWaits(waiting::onWait);
    this.turn = turn;
    this.clock = turn.clock();
    this.requested = clock.now();
    this.announce = announce;
    this.context = context;
    this.stores = new StoreLinks(stores, context, turn, sizes, this::onStored);
  }

  public void connect(Peers affinity, Pulse tick) {
    this.peers = affinity;
    this.pulse = tick;
  }

  /**
   * Must be called before the first ordered request.
   *
   * @param fetchedBytes how much the executors of the node may fetch for their requests
   */
  public void execute(NodeId node, LoopRelay loops, RocksEngine engine, Interpreter interpreter, long fetchedBytes) {
    self = node;
    relay = loops;
    number = loops.join(this);
    load = loops.load().new Meter();
    executor = new ExecutorThread(number, engine, interpreter,
        (look, answer) -> LoopTurn.later(context, () -> perform(() -> coordinator.onLook(look, answer, clock.now()))));
    stores.connect(engine);
    coordinator.limitValues(HELD_FOR_FETCHED * fetchedBytes / loops.size());
    coordinator.executor().share(number, loops.size(), loops.load()::executors, fetchedBytes);
  }

  public void close() {
    executor.close();
  }

  /** A message of another event loop of this node. From any thread. */
  void onRelayed(long origin, PeerMessage message, LoopBacklog backlog) {
    LoopTurn.later(context, backlog.counted(Bundles.bytes(message), () -> onPeerMessage(origin, message)));
  }

  private void beginRound() {
    isRoundDue = false;
    perform(() -> coordinator.onRoundDue(clock.now()));
  }

  private void onRound(Round<?> round, Optional<String> fault) {
    perform(() -> coordinator.onRound(round, fault, clock.now()));
    turn.finish();
  }

  public PeerEstimates estimates() {
    return coordinator.estimates();
  }

  public LoopTurn turn() {
    return turn;
  }

  @Override
  public void request(Request request, Consumer<Outcome> outcome) {
    requested = clock.after(requested);
    int place = placeFor(outcome);
    perform(() -> coordinator.onRequest(place, request, requested));
  }

  @Override
  public void requestAll(List<? extends Request> requests, ObjIntConsumer<Outcome> outcomes) {
    var places = new long[requests.size()];
    for (int i = 0; i < places.length; i++) {
      int index = i;
      places[i] = placeFor(outcome -> outcomes.accept(outcome, index));
    }
    perform(() -> coordinator.onRequests(places, requests, clock.now()));
  }

  @Override
  public void onSeen(long hlc) {
    coordinator.onSeen(hlc, clock.now());
  }

  @Override
  public void onPeerMessage(long origin, PeerMessage message) {
    perform(() -> coordinator.onPeerMessage(origin, message, clock.now()));
    if (coordinator.open() > 0) {
      pulse.quicken();
    }
  }

  @Override
  public void onPeerUp(NodeId peer) {
    coordinator.onPeerUp(peer);
  }

  @Override
  public void onPeerOpening(NodeId peer) {
    coordinator.onPeerUp(peer);
  }

  @Override
  public void onPeerStopping(NodeId peer) {
    coordinator.onPeerStopping(peer);
  }

  @Override
  public void onPeerDown(NodeId peer) {
    perform(() -> coordinator.onPeerDown(peer, clock.now()));
  }

  public void onRing(Ring ring) {
    perform(() -> coordinator.onRing(ring, clock.now()));
  }

  public void onFormat(int ofCluster) {
    coordinator.onFormat(ofCluster);
  }

  @Override
  public int format() {
    return coordinator.format();
  }

  @Override
  public boolean reachesMajority(Key key) {
    return coordinator.reachesMajority(key, clock.now());
  }

  @Override
  public void announce(Effect.Event event) {
    announce.accept(event);
  }

  public long farthestMillis() {
    return coordinator.farthestMillis();
  }

  public boolean isLive(NodeId node) {
    return coordinator.isLive(node);
  }

  public void onFitness(NodeId node, Fitness fitness) {
    coordinator.onFitness(node, fitness);
  }

  public void onClock(boolean isTrusted) {
    coordinator.onClock(isTrusted);
  }

  public void onTick() {
    perform(() -> coordinator.onTick(clock.now()));
    peers.onTick();
  }

  public void onSecond() {
    load.onSecond(number, executor.cpuNanos(), coordinator.executor().routes().takeArrived());
  }

  public int open() {
    return coordinator.open();
  }

  private void onStored(long[] tickets, List<StoreAnswer> answers) {
    perform(() -> coordinator.onStored(tickets, answers, clock.now()));
    turn.finish();
  }

  private int placeFor(Consumer<Outcome> outcome) {
    pulse.quicken();
    return waiting.open(outcome);
  }

  private void perform(Supplier<List<Effect>> event) {
    try {
      perform(event.get());
      if (!isRoundDue && coordinator.wantsRound() && (relay == null || !relay.isBehind())) {
        isRoundDue = true;
        turn.atEnd(this::beginRound);
      }
    } catch (RuntimeException | StackOverflowError fault) {
      onFault(fault);
    }
  }

  /** The effects of the event are lost, and they may have held the outcome of any open request. */
  private void onFault(Throwable fault) {
    LOG.error("the coordinator ended an event with an exception", fault);
    var open = waiting.all();
    var lost = new Outcome.Uncertain("fault of the node: " + fault + "; a write may be applied");
    context.owner().setTimer(AFTER_FAULT_MILLIS, timer -> open.forEach(waiter -> waiter.answer(lost)));
  }

  private void execute(Round<?> round) {
    executor.run(round, fault -> LoopTurn.later(context, () -> onRound(round, fault)));
  }

  private void perform(List<Effect> effects) {
    for (int i = 0; i < effects.size(); i++) {
      switch (effects.get(i)) {
        case Effect.Store store -> stores.add(store);
        case Effect.Reply reply -> waiting.end((int) reply.request(), reply.outcome());
        case Effect.Execute round -> execute((Round<?>) round);
        case Effect.Send send when send.to().equals(self) -> relay.send(number, send.message(), undelivered);
        case Effect.Answer answer when LoopRelay.isOfLoop(answer.origin()) ->
          relay.answer(answer.origin(), answer.message());
        case Effect.Send send -> peers.send(send.to(), send.message(), undelivered, isAwaited);
        case Effect.Answer answer -> peers.answer(answer.origin(), answer.message());
        case Effect.Announce announced -> announce.accept(announced.event());
        case Effect.Begin begin -> request(begin.request(), nobodyWaits -> {});
      }
    }
  }

  private void onUndelivered(long id) {
    perform(() -> coordinator.onUndelivered(id, clock.now()));
  }
}
