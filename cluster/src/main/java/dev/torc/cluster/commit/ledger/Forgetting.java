package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.time.Moment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides which ended batches a ledger drops: those that no voter needs, and whose requests cannot be sent again. */
final class Forgetting {

  /** A voter is unsettled if it has kept an entry for this time, and at so many attempts in a row. */
  private static final long OVERDUE_MILLIS = 3_000;
  private static final int OVERDUE_ATTEMPTS = 3;

  private final Entries entries;
  private final LedgerStore store;
  private final long maxSkewMillis;

  /** The wall time at which the last round of each recovery ends. */
  private final Map<Long, Long> rounds = new LinkedHashMap<>();
  /** The last watermark of each voter, for peers whose link to it is broken. */
  private final Map<NodeId, BatchAnswer.Watermark> heard = new TreeMap<>();
  private Map<NodeId, Integer> overdue = new TreeMap<>();
  private BatchAnswer.Yes yes = new BatchAnswer.Yes();

  Forgetting(Entries entries, LedgerStore store, long maxSkewMillis) {
    this.entries = entries;
    this.store = store;
    this.maxSkewMillis = maxSkewMillis;
  }

  /** The vote for a batch. It names the unsettled voters, so that executors leave them out. */
  BatchAnswer.Yes yes() {
    return yes;
  }

  void onRound(long batch, long untilMillis) {
    rounds.merge(batch, untilMillis, Math::max);
  }

  /** The voters of the batches that are old enough. */
  List<NodeId> voters(Moment now) {
    var voters = new TreeSet<NodeId>();
    List<NodeId> last = List.of();
    for (var kept : entries.all()) {
      if (kept.keepMillis < settledBeforeMillis(now) && !kept.voters.equals(last)) {
        last = kept.voters;
        voters.addAll(last);
      }
    }
    return List.copyOf(voters);
  }

  /** Steps with an earlier deadline are refused here, and also by each replica whose clock is slower. */
  private long settledBeforeMillis(Moment now) {
    return now.isConfirmed() ? now.wallMillis() - 2 * maxSkewMillis : 0;
  }

  BatchAnswer answer(BatchStep.AskWatermark ask, Moment now) {
    if (ask.silent().isEmpty()) {
      return watermark(now);
    }
    var relayed = new TreeMap<NodeId, BatchAnswer.Watermark>();
    ask.silent().stream().filter(heard::containsKey).forEach(voter -> relayed.put(voter, heard.get(voter)));
    return new BatchAnswer.Watermarks(watermark(now), relayed);
  }

  private BatchAnswer.Watermark watermark(Moment now) {
    long before = settledBeforeMillis(now);
    rounds.values().removeIf(until -> until < before);
    var locked = entries.locking().stream().map(Entries.Locking::header).filter(it -> it.keepMillis() < before)
        .map(BatchHeader::id);
    return new BatchAnswer.Watermark(before, Stream.concat(locked, rounds.keySet().stream()).toList(),
        formerMillis());
  }

  /**
   * Until a new disk has acquired all its slots, the former one may return. Its open votes would then decide their
   * batches a second time, if the other voters had forgotten the outcomes.
   */
  private long formerMillis() {
    var disk = store.disk();
    boolean hasAll = disk.acquired().equals(SlotSet.ALL)
        || disk.acquired().containsAll(store.ring().ranges(store.self()));
    return hasAll ? 0 : disk.id() + maxSkewMillis;
  }

  void forget(BatchStep.Forget forget, Moment now) {
    heard.putAll(forget.watermarks());
    heard.keySet().removeIf(store.ring()::isGone);
    var own = watermark(now);
    var needed = new TreeSet<>(own.exceptions());
    forget.watermarks().values().forEach(watermark -> needed.addAll(watermark.exceptions()));
    long overdueMillis = own.beforeMillis() - maxSkewMillis - OVERDUE_MILLIS;
    var stillOverdue = new TreeMap<NodeId, Integer>();
    for (var kept : entries.all()) {
      boolean isNeeded = kept.keepMillis >= own.beforeMillis() || needed.contains(kept.id);
      for (var voter : isNeeded ? List.<NodeId>of() : kept.voters) {
        boolean keeps = kept.keepMillis >= settledBeforeMillis(voter, forget);
        isNeeded |= keeps || forget.watermarks().get(voter) instanceof BatchAnswer.Watermark watermark
            && kept.stampMillis <= watermark.formerMillis() && watermark.formerMillis() > 0;
        if (keeps && kept.keepMillis < overdueMillis) {
          stillOverdue.computeIfAbsent(voter, first -> overdue.getOrDefault(first, 0) + 1);
        }
      }
      if (!isNeeded) {
        entries.remove(kept.id, now);
      }
    }
    overdue = stillOverdue;
    yes = new BatchAnswer.Yes(
        overdue.keySet().stream().filter(voter -> overdue.get(voter) >= OVERDUE_ATTEMPTS).toList());
  }

  private long settledBeforeMillis(NodeId voter, BatchStep.Forget forget) {
    var watermark = forget.watermarks().get(voter);
    return watermark != null ? watermark.beforeMillis() : store.ring().isGone(voter) ? Long.MAX_VALUE : Long.MIN_VALUE;
  }
}
