package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.repair.recovery.Sources.Needed;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Makes a replica whole again that may have lost acknowledged writes. Causes are a power cut with unsynced data, a
 * failed disk, an empty or older data directory, and an absence longer than other nodes keep hints.
 *
 * <p>
 * For each slot, this node merges all records that a majority of the <em>other</em> replicas holds. Every acknowledged
 * write is on such a majority, and new writes arrive here as usual. So after that the slot counts in read quorums
 * again. If the trees of hashes show that a slot is equal everywhere, no record is copied.
 *
 * <p>
 * If the replica may have lost its votes on batches as well, or is to own the slot, {@link Fencing} comes first.
 *
 * <p>
 * Neighbouring slots with the same replicas form a {@link RangeCatchUp}. Several ranges are open at a time, and their
 * pages share one {@link CopyWindow}. A failed range is tried again later. If too few other replicas can be reached,
 * the node waits. It also waits while a slot has no {@link Proof}: until a replica is back with its data, or the
 * operator accepts the loss.
 */
public final class CatchUp implements BackgroundTask {
  /** One comparison has the hashes of a whole range. */
  static final int RANGE_SLOTS = TreeStep.Compare.MAX_SLOTS;
  /** So many ranges may wait for their fence, their first comparison, or the window. */
  private static final int RANGES_AHEAD = 16;
  private static final long AFTER_FAILURE_MILLIS = 1_000;
  static final long LOOK_MILLIS = 1_000;
  /** After this time, slots are looked for again if the others are being worked on. */
  private static final long SOON_MILLIS = 50;

  private final CatchUpConfig config;
  private final SlotStates slots;
  private final Trees trees;
  private final Supplier<KnownDisks> disks;
  private final Supplier<List<Integer>> replicas;
  private final Consumer<CatchUpState> listener;
  private final ByteRate rate;
  /** For the slots that this node is to own. */
  private final ByteRate movingRate;
  private final List<RangeCatchUp> open = new ArrayList<>();
  private final CopyWindow window;
  private int cursor;
  private boolean isStarted;
  /** The era of the last loss that was seen. */
  private long era;
  private long lostMillis;
  /** The latest era in which a slot was seen to lack something, by a loss or by a gain. */
  private long latestEra;
  /** Above the stamp of each batch for which this node has voted before the last loss, or in an earlier process. */
  private long stampMillis;
  private long sinceMillis;
  private long notBeforeMillis;
  private long nextLookMillis;
  private long records;
  private int soleSlots;
  private boolean isWaiting;
  private SlotSet unproven = SlotSet.NONE;

  /**
   * @param slots of this node's store
   * @param trees of this node's store
   * @param replicas every N that keys may have: 0 for the ring's, and those of the policies; called at most once in a
   *   tick
   * @param disks of this node's store
   * @param listener gets the state about once a second
   */
  public CatchUp(CatchUpConfig config, SlotStates slots, Trees trees, Supplier<List<Integer>> replicas,
      Supplier<KnownDisks> disks, Consumer<CatchUpState> listener) {
    this.disks = disks;
    this.config = config;
    this.slots = slots;
    this.trees = trees;
    this.replicas = replicas;
    this.listener = listener;
    this.window = new CopyWindow(config);
    this.rate = new ByteRate(config.maxBytesPerSecond());
    this.movingRate = new ByteRate(config.maxMovedBytesPerSecond());
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (!isStarted) {
      // A clock that is behind would give a stamp below the lost votes.
      isStarted = context.now().isConfirmed();
      stampMillis = context.now().wallMillis() + config.maxSkewMillis();
    }
    // A stamp further ahead is of a clock that was wrong. The sources refuse it, as they refused batches with it.
    stampMillis = Math.min(stampMillis, context.now().wallMillis() + 3 * config.maxSkewMillis());
    boolean hasEnded = sinceMillis != 0 && !slots.isCatchingUp() && open.isEmpty();
    if ((now >= nextLookMillis || hasEnded) && !context.ring().isEmpty()) {
      nextLookMillis = now + LOOK_MILLIS;
      listener.accept(state(context));
    }
    // The oldest range gets the window first. So slots become whole early, and the store's new files hardly overlap.
    List.copyOf(open).forEach(range -> range.onTick(context));
    if (slots.isCatchingUp() && !context.ring().isEmpty() && now >= notBeforeMillis) {
      begin(replicas.get(), context);
    }
  }

  /**
   * Whether this replica is copying records from others. Anti-entropy waits for that. It does not wait while this
   * replica can only wait for other nodes.
   */
  public boolean isTakingIn() { return slots.isCatchingUp() && !isWaiting; }

  @Override
  public void onPeerUp(NodeId peer, TaskContext context) {
    notBeforeMillis = isWaiting ? 0 : notBeforeMillis;
  }

  /** Slots that cannot have proof are not tried. */
  public void onProof(ProofState state) {
    unproven = state.unproven();
  }

  /** Open ranges depend on the owners of their slots. If these have changed, the ranges are started again. */
  @Override
  public void onRing(TaskContext context) {
    open.forEach(range -> range.onRing(context.ring()));
    open.removeIf(RangeCatchUp::isDropped);
    context.ring().topology().ifPresent(it -> movingRate.limitTo(it.terms().maxBytesPerSecond()));
    nextLookMillis = 0;
  }

  /** Slots that this node does not hold have no sources and need none. */
  private void begin(List<Integer> factors, TaskContext context) {
    int from = cursor;
    int looked = 0;
    boolean lacksSources = false;
    long room = room(context);
    while (looked < Slot.COUNT && room > 0) {
      int slot = (from + looked) % Slot.COUNT;
      var sources = mayBegin(slot, factors, context) ? sources(slot, factors, context) : null;
      if (sources == null) {
        looked += slots.nextLacking(slot + 1) - slot;
        continue;
      }
      int end = end(slot, sources, factors, context);
      looked += end - slot;
      if (!lacksProof(slot, sources) && sources.areEnough(context::isLive, node -> false)) {
        cursor = end % Slot.COUNT;
        open(slot, end, sources, context);
        room--;
      } else {
        lacksSources = true;
      }
    }
    isWaiting = lacksSources && open.isEmpty();
    long restMillis = lacksSources ? LOOK_MILLIS : SOON_MILLIS;
    notBeforeMillis = context.now().steadyMillis() + (looked < Slot.COUNT ? 0 : restMillis);
  }

  private boolean lacksProof(int slot, Sources sources) {
    return unproven.contains(slot) && !slots.isLossAccepted(slot) && !sources.proofs().isEmpty();
  }

  /** How many more ranges may begin now. */
  private long room(TaskContext context) {
    long now = context.now().steadyMillis();
    boolean isFull = !rate.hasRoom(now) || !movingRate.hasRoom(now)
        || open.stream().mapToLong(RangeCatchUp::rowBytes).sum() > config.windowBytes();
    var sources = open.isEmpty() ? List.<NodeId>of() : open.getLast().sources();
    long ahead = context.atOnce(RANGES_AHEAD, sources) - open.stream().filter(RangeCatchUp::isAhead).count();
    return isFull ? 0 : Math.min(ahead, config.atOnce() - open.size());
  }

  private Sources sources(int slot, List<Integer> factors, TaskContext context) {
    long now = context.now().steadyMillis();
    boolean isLate = now - lostMillis >= config.settleMillis();
    var needed = isGaining(slot, factors, context)
        ? Needed.HALF_OF_OWNERS
        : slots.wholeness(slot).wasAway()
            ? Needed.ONE_OF_EACH_MAJORITY
            : isLate ? Needed.MAJORITY : Needed.ALL;
    return Sources.of(slot, context.ring(), context.self(), factors, needed);
  }

  /**
   * Whether this node is to own the slot. Either it is no owner yet, and has never acknowledged or promised anything.
   * Or it is an owner that has lost nothing.
   */
  private boolean isGaining(int slot, List<Integer> factors, TaskContext context) {
    return slots.wholeness(slot).isWhole() || context.ring().epoch() > Topology.FIRST_EPOCH
        && isHeld(slot, context.ring(), context.self(), factors)
        && !context.ring().isOwner(context.self(), slot, factors);
  }

  private boolean mayBegin(int slot, List<Integer> factors, TaskContext context) {
    var lacking = slots.lacking(slot);
    if (lacking.isWhole()) {
      return false;
    }
    // A loss concerns all slots, so those that this node does not gain show it.
    if (lacking.since() > latestEra) {
      latestEra = lacking.since();
      slots.lackingSlots().forEach(other -> noteLoss(other, factors, context));
    }
    noteLoss(slot, factors, context);
    return !slots.awaitsSalvage(slot) && !isOpen(slot);
  }

  private boolean isOpen(int slot) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).range().covers(slot)) {
        return true;
      }
    }
    return false;
  }

  private void noteLoss(int slot, List<Integer> factors, TaskContext context) {
    long since = slots.lacking(slot).since();
    if (since > era && !isGaining(slot, factors, context)) {
      era = since;
      lostMillis = context.now().steadyMillis();
      stampMillis = Math.max(stampMillis, context.now().wallMillis() + config.maxSkewMillis());
    }
  }

  /** The end of the range that starts at the slot, exclusive. */
  private int end(int slot, Sources sources, List<Integer> factors, TaskContext context) {
    int end = slot + 1;
    int endOfRun = context.ring().endOfRun(slot);
    while (end < Math.min(Slot.COUNT, slot + RANGE_SLOTS) && slots.lacking(end).equals(slots.lacking(slot))
        && unproven.contains(end) == unproven.contains(slot) && slots.isLossAccepted(end) == slots.isLossAccepted(slot)
        && slots.wholeness(end).equals(slots.wholeness(slot)) && mayBegin(end, factors, context)
        && (end < endOfRun || sources(end, factors, context).equals(sources))) {
      endOfRun = end < endOfRun ? endOfRun : context.ring().endOfRun(end);
      end++;
    }
    return end;
  }

  private void open(int from, int end, Sources sources, TaskContext context) {
    var catchUp = new RangeCatchUp(config, new SlotRange(from, end - 1), slots.lacking(from), sources, trees,
        sources.needed() == Needed.HALF_OF_OWNERS ? movingRate : rate, window, context.ring().epoch(), this::onEnded);
    open.add(catchUp);
    catchUp.acquireFor(disks.get().of(context.self()).latest());
    boolean needsFence = slots.lacking(from).lacksPromises() || slots.wholeness(from).isWhole();
    catchUp.begin(needsFence ? OptionalLong.of(stampMillis) : OptionalLong.empty(), slots.isLossAccepted(from),
        context);
  }

  private void onEnded(RangeCatchUp catchUp, boolean isWhole, TaskContext context) {
    records += catchUp.records();
    if (isWhole && catchUp.hasLostSynced() && replicas.get().contains(1)) {
      soleSlots += (int) IntStream.rangeClosed(catchUp.range().from(), catchUp.range().to())
          .filter(slot -> context.ring().isOwner(context.self(), slot, List.of(1))).count();
    }
    if (open.remove(catchUp) && !isWhole) {
      notBeforeMillis = context.now().steadyMillis() + AFTER_FAILURE_MILLIS;
    }
  }

  private CatchUpState state(TaskContext context) {
    if (!slots.isCatchingUp()) {
      sinceMillis = 0;
      return new CatchUpState(0, 0, records, 0, false, soleSlots);
    }
    int held = 0;
    int pending = 0;
    var factors = replicas.get();
    for (int from = 0, end; from < Slot.COUNT; from = end) {
      end = context.ring().endOfRun(from);
      boolean isOwned = context.ring().isOwner(context.self(), from, factors);
      held += isOwned ? end - from : 0;
      for (int slot = from; slot < end && isOwned; slot++) {
        pending += slots.wholeness(slot).isWhole() ? 0 : 1;
      }
    }
    if (pending == 0) {
      sinceMillis = 0;
    } else if (sinceMillis == 0) {
      sinceMillis = context.now().wallMillis();
    }
    return new CatchUpState(held, pending, records, sinceMillis, isWaiting && pending > 0, soleSlots);
  }

  private static boolean isHeld(int slot, Ring ring, NodeId self, List<Integer> factors) {
    for (int n : factors) {
      if (ring.preferenceList(slot, n).contains(self)) {
        return true;
      }
    }
    return false;
  }
}
