package dev.torc.verticles.loop;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.verticles.time.SystemClock;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The results of comparing this node's records with those of each peer. One event loop writes them, and any thread may
 * read them.
 */
public final class ReplicaRounds {
  private final ConcurrentSkipListMap<NodeId, PairRound> lastComplete = new ConcurrentSkipListMap<>();
  private final LongAdder repaired = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  public void note(PairRound round) {
    repaired.add(round.repaired());
    bytes.add(round.bytes());
    if (round.isComplete()) {
      lastComplete.put(round.peer(), round);
    }
  }

  /** Removes the results of nodes that have left the ring. A comparison with such a node may still have ended later. */
  public void onRing(Ring ring) {
    lastComplete.keySet().retainAll(ring.members().stream().map(RingMember::id).toList());
  }

  /** The peers with which a comparison was completed. */
  public Collection<NodeId> peers() {
    return lastComplete.keySet();
  }

  /** The keys that differed in the last completed comparisons, over all peers. */
  public long divergent() {
    return lastComplete.values().stream().mapToLong(PairRound::divergent).sum();
  }

  /** The time since the oldest of the last comparisons ended; -1 if there was none. */
  public long oldestSeconds() {
    return lastComplete.keySet().stream().mapToLong(this::secondsSince).max().orElse(-1);
  }

  /** The last completed comparison with the peer. */
  public Optional<PairRound> last(NodeId peer) {
    return Optional.ofNullable(lastComplete.get(peer));
  }

  /** The time since that comparison ended; -1 if there was none. */
  public long secondsSince(NodeId peer) {
    return last(peer).map(round -> (SystemClock.now().steadyMillis() - round.endedAtMillis()) / 1_000).orElse(-1L);
  }

  /** Keys whose records were merged on either side, since the start. */
  public long repaired() {
    return repaired.sum();
  }

  /** The approximate traffic in both directions, since the start. */
  public long bytes() {
    return bytes.sum();
  }
}
