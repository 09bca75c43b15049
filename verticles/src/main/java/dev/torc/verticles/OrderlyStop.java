package dev.torc.verticles;

import dev.torc.cluster.network.message.Member;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.gossip.GossipVerticle;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * Moves the work of a node to the others before the node stops. So a client that reconnects notices no failure.
 *
 * <ol>
 * <li>The node informs the other members. They choose other nodes for new requests, and announce its slots elsewhere.
 * {@code /health} fails, so load balancers do the same.
 * <li>The node serves its clients for {@code client.stop-delay}, unless no other node is up.
 * <li>It answers the commands that it has begun, and ends the connections. It begins no others, so a client may repeat
 * a command without an answer.
 * <li>It completes what other nodes have asked.
 * </ol>
 */
record OrderlyStop(Vertx vertx, NodeState state, GossipVerticle gossip, List<LoopVerticle> loops) {
  private static final long LOOK_MILLIS = 20;

  Future<?> run() {
    gossip.announce(Member.Service.STOPPING);
    var delayed = Promise.<Void>promise();
    await(SystemClock.nanos() + state.config().client().stopDelayMillis() * 1_000_000, delayed);
    return delayed.future().compose(over -> Future.join(loops.stream().map(LoopVerticle::retire).toList()));
  }

  private void await(long endNanos, Promise<Void> delayed) {
    if (SystemClock.nanos() - endNanos >= 0 || !isAnotherUp()) {
      delayed.complete();
    } else {
      vertx.setTimer(LOOK_MILLIS, timer -> await(endNanos, delayed));
    }
  }

  private boolean isAnotherUp() {
    var view = state.view();
    return view.isFormed() && view.alive().stream()
        .anyMatch(node -> !node.equals(view.self().id()) && !view.isStopping(node));
  }
}
