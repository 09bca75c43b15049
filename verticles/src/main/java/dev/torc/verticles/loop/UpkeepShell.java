package dev.torc.verticles.loop;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.BackgroundTicks;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StorageShard;
import io.vertx.core.Context;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Runs the background work of a node on one of its event loops, and performs its effects over the links of that loop.
 * Must be called only on that loop.
 */
public final class UpkeepShell {
  private final Upkeep upkeep;
  private final CoordinatorShell coordinator;
  private final LoopTurn turn;
  private final StoreLinks stores;
  private final Consumer<Effect.Event> announce;
  private final LongConsumer undelivered = this::onUndelivered;
  private final BackgroundTicks ticks = new BackgroundTicks(this::tick, this::isBusy);
  private Peers peers;

  /**
   * @param coordinator of the same loop, for effects that are ordinary operations
   * @param announce receives each event, on the loop
   */
  public UpkeepShell(Upkeep upkeep, CoordinatorShell coordinator, List<StorageShard> stores, Context context,
      LoopTurn turn, ValueSizes sizes,
      Consumer<Effect.Event> announce) {
    this.upkeep = upkeep;
    this.coordinator = coordinator;
    this.turn = turn;
    this.stores = new StoreLinks(stores, context, turn, sizes, this::onStored);
    this.announce = announce;
    upkeep.followLoad(() -> stores.stream().allMatch(StorageShard::isIdle));
  }

  /** Must be called before the first step of a batch. */
  public void connect(RocksEngine engine) {
    stores.connect(engine);
  }

  public void connect(Peers affinity) {
    this.peers = affinity;
  }

  /** The number of requests without an answer. */
  int open() {
    return upkeep.open();
  }

  public void onTick() {
    ticks.onTick(turn.clock().now().steadyMillis());
  }

  private boolean isBusy() { return upkeep.isBusy(turn.clock().now()); }

  private void tick() {
    perform(upkeep.onTick(turn.clock().now()));
  }

  public void onRing(Ring ring) {
    perform(upkeep.onRing(ring, turn.clock().now()));
  }

  public void onPeerUp(NodeId peer) {
    perform(upkeep.onPeerUp(peer, turn.clock().now()));
  }

  public void onPeerDown(NodeId peer) {
    perform(upkeep.onPeerDown(peer, turn.clock().now()));
  }

  /** Receives every message of the peers, and ignores those that answer no request. */
  public void onPeerMessage(PeerMessage message) {
    perform(upkeep.onPeerMessage(message, turn.clock().now()));
  }

  private void onStored(long[] tickets, List<StoreAnswer> answers) {
    perform(upkeep.onStored(tickets, answers, turn.clock().now()));
    turn.finish();
  }

  private void perform(List<Effect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case Effect.Store store -> stores.add(store);
        case Effect.Send send -> peers.sendBehind(send.to(), send.message(), undelivered);
        case Effect.Announce announced -> announce.accept(announced.event());
        case Effect.Begin begin -> coordinator.request(begin.request(),
            outcome -> perform(upkeep.onOutcome(begin.ticket(), outcome, turn.clock().now())));
        case Effect.Execute execute -> throw new IllegalStateException("background tasks have no executor");
        case Effect.Answer answer -> peers.answer(answer.origin(), answer.message());
        case Effect.Reply reply -> throw new IllegalStateException("no client asked for " + reply);
      }
    }
  }

  private void onUndelivered(long id) {
    perform(upkeep.onUndelivered(id, turn.clock().now()));
  }
}
