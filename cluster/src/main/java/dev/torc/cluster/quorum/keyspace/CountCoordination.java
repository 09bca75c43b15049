package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Counts the keys of a database in some slots. One live replica of each slot counts its keys, so each key counts once.
 * It is a replica for the least N in use, because only such a one holds keys of each N. The result is approximate,
 * because a replica may be behind.
 */
public final class CountCoordination extends Coordination {
  private final int database;
  private final List<SlotRange> ranges;
  private long keys;
  /** These count a slot only if no other replica of it is live. */
  private final TreeSet<NodeId> catchingUp = new TreeSet<>();

  public CountCoordination(Request.CountAll count, ReplyTarget target) {
    super(target);
    this.database = count.database();
    this.ranges = count.ranges();
  }

  @Override
  public void start(EventContext context) {
    var shares = new TreeMap<NodeId, List<SlotRange>>();
    var counts = context.requirements().replicaCounts(Optional.empty());
    for (var range : SlotRange.common(ranges, context.ring().ranges())) {
      var holders = Stream.concat(Stream.of(0), counts.stream())
          .map(count -> context.ring().preferenceList(range.from(), count).owned())
          .min(Comparator.comparingInt(PreferenceList::size)).orElseThrow();
      var order = ReplicaOrder.of(holders, context);
      if (order.live() == 0) {
        finish(Refusals.readLevel(Level.ONE, 1, 0, order.size()), context);
        return;
      }
      var reachable = order.nodes().subList(0, order.live());
      var best = reachable.stream().filter(node -> !catchingUp.contains(node)).findFirst().orElse(reachable.getFirst());
      range.appendTo(shares.computeIfAbsent(best, node -> new ArrayList<>()));
    }
    if (shares.isEmpty()) {
      conclude(context);
    }
    shares.forEach((node, share) -> context.ask(this, node, new StoreStep.Count(database, share)));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.CatchingUp && catchingUp.add(replica)) {
      keys = 0;
      context.dropCalls(this);
      start(context);
    } else if (answer.hasLostSynced()) {
      finish(Refusals.lostData(), context);
    } else if (answer.content() instanceof StoreAnswer.Counted counted) {
      keys += counted.keys();
      if (openCalls() == 0) {
        conclude(context);
      }
    } else {
      finish(answer instanceof StoreAnswer.Failed failed ? Refusals.of(failed) : noAnswer(""), context);
    }
  }

  private void conclude(EventContext context) {
    finish(new Outcome.Counted(keys), context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    finish(noAnswer(""), context);
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(noAnswer(" in " + context.config().timeoutMillis() + " ms"), context);
  }

  private Outcome noAnswer(String within) {
    return Refusals.readAnswers(Level.ONE, 1, 0, within);
  }
}
