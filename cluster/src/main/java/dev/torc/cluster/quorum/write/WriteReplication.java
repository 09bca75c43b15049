package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Fallbacks;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings one write to each replica of its key. A live replica gets the record. If a replica is down, fails or is
 * overdue, the next fallback gets the record as a hint. If no fallback is left, this node holds the hint.
 *
 * <p>
 * Hints are written at every level, because they are how a replica gets what it missed. They count towards W only at a
 * level that says so. There, either the replica or its fallback fills the replica's place, and no node fills two
 * places. A hint on this node fills none if this node has stamped the write, because it is counted already. A hint for
 * a replica that is late counts only when that replica is given up ({@link Quorum}). A read would wait for it, and not
 * find the hint.
 *
 * <p>
 * A fallback can be silent itself. Then the next one gets the hint after the same wait. When the write ends, this node
 * holds the hints for all replicas that are still open.
 */
final class WriteReplication {
  private final Coordination by;
  private final Key key;
  private final PreferenceList replicas;
  private final PreferenceList counting;
  private final boolean countsHints;
  /** Whether a hint is as good as a replica. */
  private final boolean takesAny;
  private final Quorum quorum;
  private Fallbacks fallbacks;
  private StoredRecord record = StoredRecord.EMPTY;
  /**
   * Replicas by their place, one bit each: {@code acknowledged} has the record; {@code lost} will not acknowledge it;
   * for {@code kept} a fallback holds a hint; for {@code asked} a fallback was asked to; for {@code own} this node
   * holds the hint.
   */
  private long acknowledged;
  private long lost;
  private long kept;
  private long asked;
  private long own;
  private long locked;
  /** When the record was sent to the replicas, and to the last fallback of each place. */
  private long sentAtMillis;
  private long[] askedAtMillis;

  /** Hints that this node's own store has not confirmed yet. */
  private int openOwn;
  /**
   * Whether one of these steps fills a place, as its replica or its fallback. Their answers look alike, so it counts
   * with the last one.
   */
  private boolean fillsPlace;

  /** Whether this node may be a fallback, because it has no copy that is counted. */
  private boolean isLent;
  /** The replicas that get the record from another one. */
  private List<NodeId> passedOn = List.of();

  /** @param counting the replicas whose acknowledgement counts */
  WriteReplication(Coordination by, Key key, Level level, PreferenceList replicas, PreferenceList counting,
      Ring ring) {
    this.by = by;
    this.key = key;
    this.replicas = replicas;
    this.counting = counting;
    this.countsHints = level.countsHints();
    this.takesAny = level == Level.ANY;
    this.quorum = Quorum.of(level, counting, ring);
  }

  Quorum quorum() {
    return quorum;
  }

  /** How many of the counted replicas have the record themselves. */
  int holders() {
    return countsHints ? quorum.among(acknowledged) : quorum.successes();
  }

  boolean hasAcknowledged(NodeId node) {
    int place = replicas.indexOf(node);
    return place >= 0 && (acknowledged & bit(place)) != 0;
  }

  /** Whether the replica may still acknowledge the record. */
  boolean awaits(NodeId node) {
    int place = replicas.indexOf(node);
    return place >= 0 && ((acknowledged | lost) & bit(place)) == 0;
  }

  /** Whether each replica has the record or a hint. */
  boolean isSettled() {
    return openOwn == 0 && (acknowledged | kept | own) == (1L << replicas.size()) - 1;
  }

  /**
   * This node's store has stamped the record, as a replica or as a fallback for the first replica. The fallback counts
   * only at a level that says so, and only while a replica is down. Otherwise this node was a replica until the slot
   * moved.
   */
  void begin(StoredRecord stamped, EventContext context) {
    record = stamped;
    int self = replicas.indexOf(context.self());
    if (self >= 0) {
      onAcknowledged(self);
    } else if (countsHints && !replicas.nodes().stream().allMatch(context::isLive)) {
      kept = 1;
      quorum.onFallback(0);
    }
    send(self, context);
  }

  /** The slot has other owners than those that the record was sent to. This node has stamped it, as a replica. */
  void beginAgain(StoredRecord stamped, EventContext context) {
    record = stamped;
    int self = replicas.indexOf(context.self());
    if (self >= 0) {
      onAcknowledged(self);
    }
    send(self, context);
  }

  /** No store has the record yet. */
  void beginLent(StoredRecord stamped, EventContext context) {
    record = stamped;
    int self = replicas.indexOf(context.self());
    isLent = true;
    if (self >= 0) {
      openOwn++;
      fillsPlace = true;
      context.ask(by, context.self(), new StoreStep.Merge(key, record));
    }
    send(self, context);
  }

  /**
   * Sends the record to the other replicas. One copy goes to each other data centre, and a replica there passes it on.
   */
  private void send(int self, EventContext context) {
    sentAtMillis = context.now().steadyMillis();
    quorum.onGivenUp(takesAny ? -1 : 0);
    var merge = new StoreStep.Merge(key, record);
    boolean hasLinks = context.ring().hasDataCenters();
    var here = hasLinks ? context.ring().dataCenter(context.self()) : "";
    var far = hasLinks ? new ArrayList<NodeId>() : List.<NodeId>of();
    for (int i = 0; i < replicas.size(); i++) {
      var node = replicas.nodes().get(i);
      if (i == self) {
        continue;
      }
      if (!context.isLive(node)) {
        onLost(i, context);
      } else if (hasLinks && !context.ring().dataCenter(node).equals(here)) {
        far.add(node);
      } else {
        context.ask(by, node, merge);
      }
    }
    if (!far.isEmpty()) {
      passedOn = context.askThrough(by, far, merge);
      if (!passedOn.isEmpty()) {
        context.lateAfter(by, by.hedgeMillis(far, record.valueBytes(), context));
      }
    }
  }

  /** Sends the record itself to each replica that should have got it from another one and has not answered. */
  void onLate(EventContext context) {
    var late = passedOn.stream().filter(node -> isOpen(replicas.indexOf(node)) && context.isLive(node)).toList();
    passedOn = List.of();
    late.forEach(node -> context.ask(by, node, new StoreStep.Merge(key, record)));
  }

  /** The node has stored the record, as a replica or as a hint. */
  void onTaken(NodeId node, EventContext context) {
    int place = replicas.indexOf(node);
    if (node.equals(context.self())) {
      if (--openOwn > 0 || !fillsPlace) {
        return;
      }
      fillsPlace = false;
    }
    if (place >= 0) {
      onAcknowledged(place);
    } else {
      place = fallbacks.placeOf(node);
      asked &= ~bit(place);
      kept |= bit(place);
      if (countsHints) {
        quorum.onFallback(place);
      }
    }
  }

  /** A next owner has lost nothing, and a level that counts fallbacks promises no majority. */
  void onLostSynced(NodeId node) {
    if (!countsHints && counting.isOwner(node)) {
      quorum.onLostSynced(counting.indexOf(node));
    }
  }

  /** The replica has stored the record, and waits for the end of a lock. No fallback replaces it for its silence. */
  void onLocked(NodeId node) {
    int place = replicas.indexOf(node);
    locked |= place < 0 ? 0 : bit(place);
  }

  void onFailed(NodeId node, EventContext context) {
    int place = replicas.indexOf(node);
    if (node.equals(context.self())) {
      openOwn--;
      if (!fillsPlace) {
        return;
      }
      fillsPlace = false;
    }
    if (place >= 0) {
      onLost(place, context);
      if (!context.isLive(node)) {
        // It may have had the only copy for its data centre.
        onLate(context);
      }
    } else {
      place = fallbacks.placeOf(node);
      if (((kept | own) & bit(place)) == 0 && fallbacks.isLatest(node)) {
        asked &= ~bit(place);
        addFallbacks(place, context);
      }
    }
  }

  /** Gives up the replicas that are silent. Each replica or fallback that is overdue gets a fallback. */
  void onSilence(EventContext context) {
    for (int i = 0; i < replicas.size(); i++) {
      var replica = replicas.nodes().get(i);
      if (((acknowledged | (locked & ~lost)) & bit(i)) != 0) {
        continue;
      }
      if (countsHints && by.givesUp(replica, sentAtMillis, context)) {
        quorum.onGivenUp(bit(i));
      }
      if (isOpen(i) && ((asked & bit(i)) == 0
          ? needsFallback(replica, sentAtMillis, context)
          : needsFallback(fallbacks.latest(i), askedAtMillis[i], context))) {
        addFallbacks(i, context);
      }
    }
  }

  private boolean needsFallback(NodeId node, long sinceMillis, EventContext context) {
    return by.isOverdue(node, sinceMillis, context) || by.givesUp(node, sinceMillis, context);
  }

  /** The write ends: this node holds a hint for each replica that is still open. */
  void keepRest(EventContext context) {
    for (int i = 0; i < replicas.size(); i++) {
      if (isOpen(i)) {
        keep(i, context);
      }
    }
  }

  /**
   * The same under load, before the timeout. Only slow replicas get a hint. The others will have the record soon, and a
   * hint for each of them would double the load.
   *
   * @return whether each open replica got a hint
   */
  boolean keepForSlow(EventContext context) {
    boolean all = true;
    for (int i = 0; i < replicas.size(); i++) {
      if (isOpen(i)) {
        boolean isSlow = context.isSlow((asked & bit(i)) == 0 ? replicas.nodes().get(i) : fallbacks.latest(i));
        all &= isSlow;
        if (isSlow) {
          keep(i, context);
        }
      }
    }
    return all;
  }

  /** Whether the replica has neither the record nor a hint. */
  private boolean isOpen(int place) {
    return ((acknowledged | kept | own) & bit(place)) == 0;
  }

  private void onAcknowledged(int place) {
    acknowledged |= bit(place);
    int counted = place(place);
    if (counted >= 0) {
      quorum.onReplica(counted);
    }
  }

  private void onLost(int place, EventContext context) {
    lost |= bit(place);
    quorum.onGivenUp(countsHints ? bit(place) : 0);
    addFallbackOnce(place, context);
    failUnlessReplaced(place);
  }

  private void addFallbackOnce(int place, EventContext context) {
    if (((kept | asked | own) & bit(place)) == 0) {
      addFallbacks(place, context);
    }
  }

  private void addFallbacks(int place, EventContext context) {
    if (fallbacks == null) {
      fallbacks = Fallbacks.ofWrite(key, replicas, record, isLent && countsHints && Fallbacks.isMember(context),
          context);
      askedAtMillis = new long[replicas.size()];
    }
    var node = fallbacks.take(place, context);
    if (node == null) {
      keep(place, context);
      failUnlessReplaced(place);
    } else {
      asked |= bit(place);
      askedAtMillis[place] = context.now().steadyMillis();
      if (node.equals(context.self())) {
        openOwn++;
        fillsPlace = true;
      }
      context.ask(by, node, new HintStep.Keep(replicas.nodes().get(place), key, record));
    }
  }

  private void keep(int place, EventContext context) {
    own |= bit(place);
    if (!replicas.nodes().get(place).equals(context.self())) {
      openOwn++;
      context.ask(by, context.self(), new HintStep.Keep(replicas.nodes().get(place), key, record));
    }
  }

  private void failUnlessReplaced(int place) {
    int counted = place(place);
    boolean fallbackNodes = countsHints && ((kept | asked) & bit(place)) != 0;
    if (counted >= 0 && (lost & bit(place)) != 0 && !fallbackNodes) {
      quorum.onFailure(counted);
    }
  }

  /** The place among the counted replicas; -1 for the others. */
  private int place(int place) {
    return counting == replicas ? place : counting.indexOf(replicas.nodes().get(place));
  }

  private static long bit(int place) {
    return 1L << place;
  }
}
