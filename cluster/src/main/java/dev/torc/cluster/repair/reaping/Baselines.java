package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Past;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Shortens version vectors. Each node that ever wrote a key has an entry there, also after it has left the cluster.
 * When all replicas have seen the same writes up to some time, one baseline replaces the older entries.
 *
 * <p>
 * Each node does this after a change of the topology, for the slots whose first replica it is. It reads its records
 * page by page. For each key with a long vector it asks all replicas what they have seen. If their answers differ for
 * some keys, it tries again, {@value #ROUNDS} times in all. All members must answer a {@link Census}, and none may keep
 * an older write for another node. Otherwise a write that the replicas lack would count as seen, and would be lost.
 */
public final class Baselines implements BackgroundTask {
  private static final int ROUNDS = 3;
  private static final int PAGE_BYTES = 64 << 10;
  /** A page may have a thousand keys. Requests of clients would wait behind the steps of all of them. */
  private static final int KEYS_AT_ONCE = 32;

  private final ReapingConfig config;
  private final ToIntFunction<Key> replicasOf;
  private final int mostEntries;
  private long notBeforeMillis;
  private int roundsLeft;
  private Round round;

  /**
   * @param replicasOf N of a key by the policy of its prefix; 0: the ring's
   * @param mostEntries shorter version vectors stay
   */
  public Baselines(ReapingConfig config, ToIntFunction<Key> replicasOf, int mostEntries) {
    this.config = config;
    this.replicasOf = replicasOf;
    this.mostEntries = mostEntries;
  }

  /** The entries of nodes that have just left are too young. */
  @Override
  public void onRing(TaskContext context) {
    round = null;
    roundsLeft = context.ring().epoch() == Topology.FIRST_EPOCH ? 0 : ROUNDS;
    notBeforeMillis = context.now().steadyMillis() + config.graceMillis();
  }

  @Override
  public void onPeerDown(NodeId peer, TaskContext context) {
    round = null;
  }

  @Override
  public boolean needsConfirmedTime() {
    return true;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (round != null) {
      round.onTick(context);
    } else if (roundsLeft > 0 && now >= notBeforeMillis && Census.canAskAll(context)) {
      notBeforeMillis = now + config.intervalMillis();
      round = new Round(context.ring().firstReplicaRanges(context.self()));
      round.begin(context);
    }
  }

  /** One look at all slots. Answers that arrive after its end are ignored. */
  private final class Round {
    private final List<SlotRange> ranges;
    /** The keys of the page that no replica has been asked about yet. */
    private final ArrayDeque<Key> waiting = new ArrayDeque<>();
    private int range;
    private SlotStep.Records listing;
    private long hlc;
    private int atWork;
    private boolean mayGoOn;
    private boolean hasLeft;

    private Round(List<SlotRange> ranges) {
      this.ranges = ranges;
    }

    private boolean isOver() { return round != this; }

    private void begin(TaskContext context) {
      Census.take(config, context, this::onCensus);
    }

    private void onCensus(Census census, TaskContext context) {
      if (isOver()) {
        return;
      }
      if (census.horizon() == Census.NOTHING) {
        round = null;
        return;
      }
      hlc = census.horizon();
      enter(0, context);
    }

    private void enter(int next, TaskContext context) {
      range = next;
      if (range < ranges.size()) {
        listing = new SlotStep.Records(ranges.get(range), new ScanPoint(ranges.get(range).from(), 0), PAGE_BYTES);
        mayGoOn = true;
        onTick(context);
      } else {
        round = null;
        roundsLeft = hasLeft ? roundsLeft - 1 : 0;
        notBeforeMillis = context.now().steadyMillis() + config.graceMillis();
      }
    }

    private void onTick(TaskContext context) {
      if (mayGoOn) {
        mayGoOn = false;
        context.ask(context.self(), listing, config.timeoutMillis(), this::onPage);
      }
    }

    private void onPage(StoreAnswer answer, TaskContext context) {
      if (isOver()) {
        return;
      }
      if (!(answer instanceof SlotAnswer.Records page)) {
        round = null;
        return;
      }
      listing = listing.following(page);
      for (var kept : page.records()) {
        if (isLong(kept)) {
          waiting.add(kept.key());
        }
      }
      atWork = 1;
      onDone(context);
    }

    private boolean isLong(SlotAnswer.Kept kept) {
      try {
        var version = RecordCodec.decode(kept.record().array()).version();
        return version.size() > mostEntries && version.withBaseline(hlc).size() < version.size();
      } catch (MalformedException damaged) {
        return false;
      }
    }

    private void review(Key key, TaskContext context) {
      var pasts = new ArrayList<Past>();
      // The clocks of the replicas differ a little.
      askAll(key, new ReapStep.Review(key, hlc, config.graceMillis() / 2), context, answer -> {
        if (answer instanceof ReapAnswer.Reviewed reviewed && reviewed.isSettled()) {
          pasts.add(reviewed.past());
        }
      }, later -> {
        int replicas = later.ring().preferenceList(key.slot(), replicasOf.applyAsInt(key)).size();
        if (!isOver() && pasts.size() == replicas && pasts.stream().distinct().count() == 1) {
          askAll(key, new ReapStep.Settle(key, hlc, pasts.getFirst()), later, answer -> {}, this::onDone);
        } else {
          hasLeft = true;
          onDone(later);
        }
      });
    }

    private void askAll(Key key, StoreStep step, TaskContext context, Consumer<StoreAnswer> heard,
        Consumer<TaskContext> then) {
      var replicas = context.ring().preferenceList(key.slot(), replicasOf.applyAsInt(key)).nodes();
      context.askAll(replicas, step, config.timeoutMillis(), heard, then);
    }

    private void onDone(TaskContext context) {
      atWork--;
      while (!isOver() && atWork < KEYS_AT_ONCE && !waiting.isEmpty()) {
        atWork++;
        review(waiting.remove(), context);
      }
      if (atWork > 0 || isOver()) {
        return;
      }
      if (listing.from().isEnd()) {
        enter(range + 1, context);
      } else {
        mayGoOn = true;
      }
    }
  }
}
