package dev.torc.verticles.loop;

import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.coordination.Coordinator;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.time.Moment;
import dev.torc.engine.StorageShard;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;

/** Runs one event loop's coordinator and performs its effects. Must be called only on that loop. */
public final class CoordinatorShell implements PeerEvents, Requests {
  private final Coordinator coordinator;
  private final StoreLinks stores;
  private final LoopTurn turn;
  private final Consumer<Effect.Event> announce;
  private final LongConsumer undelivered = this::onUndelivered;
  private final Context context;
  private Programs programs;
  private Peers peers;
  private Pulse pulse;
  /** The callback of each open request, by the number of the request. Numbers are used again. */
  private final List<Consumer<Outcome>> waiting = new ArrayList<>();
  private int[] freePlaces = new int[64];
  private int free;
  /** When the last request began. */
  private Moment requested = SystemClock.now();
  private int format = Format.FIRST;

  /** @param announce receives each event, on the loop */
  public CoordinatorShell(Coordinator coordinator, List<StorageShard> stores, Context context, LoopTurn turn,
      ValueSizes sizes, Consumer<Effect.Event> announce) {
    this.coordinator = coordinator;
    this.turn = turn;
    this.announce = announce;
    this.context = context;
    this.stores = new StoreLinks(stores, context, turn, sizes, this::onStored);
  }

  public void connect(Peers affinity, Pulse tick) {
    this.peers = affinity;
    this.pulse = tick;
  }

  /** Must be called before the first operation with a program. */
  public void runWith(Programs threads) {
    programs = threads;
  }

  public LoopTurn turn() {
    return turn;
  }

  /** Starts a request. Its outcome arrives once, on this loop. */
  @Override
  public void request(Request request, Consumer<Outcome> outcome) {
    requested = SystemClock.after(requested);
    perform(coordinator.onRequest(placeFor(outcome), request, requested));
  }

  /** Starts all requests at once. The outcome of each arrives once, on this loop, with its place in the list. */
  @Override
  public void requestAll(List<? extends Request> requests, ObjIntConsumer<Outcome> outcomes) {
    var places = new long[requests.size()];
    for (int i = 0; i < places.length; i++) {
      int index = i;
      places[i] = placeFor(outcome -> outcomes.accept(outcome, index));
    }
    perform(coordinator.onRequests(places, requests, SystemClock.now()));
  }

  /** Passes on the timestamp that a client has seen, before the client writes. */
  @Override
  public void onSeen(long hlc) {
    coordinator.onSeen(hlc, SystemClock.now());
  }

  @Override
  public void onPeerMessage(long origin, PeerMessage message) {
    perform(coordinator.onPeerMessage(origin, message, SystemClock.now()));
    if (coordinator.open() > 0) {
      pulse.quicken();
    }
  }

  @Override
  public void onPeerUp(NodeId peer) {
    coordinator.onPeerUp(peer);
  }

  @Override
  public void onPeerStopping(NodeId peer) {
    coordinator.onPeerStopping(peer);
  }

  @Override
  public void onPeerDown(NodeId peer) {
    perform(coordinator.onPeerDown(peer, SystemClock.now()));
  }

  public void onRing(Ring ring) {
    perform(coordinator.onRing(ring, SystemClock.now()));
  }

  public void onFormat(int ofCluster) {
    format = ofCluster;
    coordinator.onFormat(ofCluster);
  }

  /** The cluster's {@link Format}. */
  @Override
  public int format() {
    return format;
  }

  public void onClock(boolean isTrusted) {
    coordinator.onClock(isTrusted);
  }

  public void onTick() {
    perform(coordinator.onTick(SystemClock.now()));
  }

  public int open() {
    return coordinator.open();
  }

  private void onStored(long[] tickets, List<StoreAnswer> answers) {
    perform(coordinator.onStored(tickets, answers, SystemClock.now()));
    turn.finish();
  }

  private int placeFor(Consumer<Outcome> outcome) {
    pulse.quicken();
    if (free > 0) {
      int place = freePlaces[--free];
      waiting.set(place, outcome);
      return place;
    }
    waiting.add(outcome);
    return waiting.size() - 1;
  }

  private void perform(List<Effect> effects) {
    for (int i = 0; i < effects.size(); i++) {
      switch (effects.get(i)) {
        case Effect.Store store -> stores.add(store);
        case Effect.Reply reply -> reply(reply);
        case Effect.Send send -> peers.send(send.to(), send.message(), undelivered);
        case Effect.Answer answer -> peers.answer(answer.origin(), answer.message());
        case Effect.Announce announced -> announce.accept(announced.event());
        case Effect.Begin begin -> request(begin.request(), nobodyWaits -> {});
        case Effect.Run run ->
          programs.run(run.changes(), applied -> context.runOnContext(nothing -> onRun(run, applied)));
        case Effect.RunOnKeys run ->
          programs.run(run, applied -> context.runOnContext(nothing -> perform(
              coordinator.onRunOnKeys(run.operation(), run.attempt(), applied, SystemClock.now()))));
      }
    }
  }

  /** The turn goes on, so that what follows from several results leaves together. */
  private void onRun(Effect.Run run, List<ChangeBatch.Applied> applied) {
    perform(coordinator.onRun(run.operation(), run.attempt(), applied, SystemClock.now()));
  }

  private void onUndelivered(long id) {
    perform(coordinator.onUndelivered(id, SystemClock.now()));
  }

  private void reply(Effect.Reply reply) {
    int place = (int) reply.request();
    var outcome = waiting.set(place, null);
    if (free == freePlaces.length) {
      freePlaces = Arrays.copyOf(freePlaces, free * 2);
    }
    freePlaces[free++] = place;
    outcome.accept(reply.outcome());
  }
}
