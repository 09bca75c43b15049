package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.PieceWriter;
import dev.torc.cluster.commit.level.CommitLevel;
import dev.torc.cluster.commit.level.KeyLevels;
import dev.torc.cluster.commit.level.LevelCheck;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The levels above a majority that the keys of one {@link Execution} need. Each run may touch other keys. */
final class RequestLevels {
  private final Request.Execute request;
  private Map<Key, CommitLevel> ofWrites = Collections.emptyMap();

  /** Only a round of this request writes it. */
  private CommitLevel packed = CommitLevel.MAJORITY;

  /** The keys that were gathered at their levels of reads. */
  private Set<Key> gathered = Collections.emptySet();

  RequestLevels(Request.Execute request) {
    this.request = request;
  }

  /** The keys of the last run whose level of writes is above a majority. */
  Map<Key, CommitLevel> ofWrites() {
    return ofWrites;
  }

  /** Includes the levels of all keys that a run aside has packed. */
  CommitLevel packed() {
    return packed;
  }

  boolean areAboveMajority() {
    return !ofWrites.isEmpty() || !packed.isMajority();
  }

  CommitLevel strictest() {
    return ofWrites.values().stream().reduce(packed, CommitLevel::and);
  }

  /**
   * Takes the levels of the present keys. Returns the keys that must be gathered before a run reads them, each once.
   */
  Map<Key, CommitLevel> take(List<Key> keys, EventContext context) {
    if (request.levels().isMajority()) {
      return Collections.emptyMap();
    }
    var levels = KeyLevels.of(request, context);
    ofWrites = KeyLevels.aboveMajority(keys, levels::write);
    var unread = KeyLevels.aboveMajority(keys.stream().filter(key -> !gathered.contains(key)).toList(), levels::read);
    if (!unread.isEmpty()) {
      gathered = new LinkedHashSet<>(gathered);
      gathered.addAll(unread.keySet());
    }
    return unread;
  }

  /** Packs the writes of the next run aside, and collects the levels of their keys. */
  PieceWriter pieceWriter(List<Key> keys, EventContext context) {
    var levels = KeyLevels.of(request, context);
    var declared = new LinkedHashSet<>(keys);
    packed = CommitLevel.MAJORITY;
    return new PieceWriter((key, isWritten) -> {
      packed = packed.and(isWritten ? levels.write(key) : CommitLevel.MAJORITY)
          .and(declared.contains(key) ? CommitLevel.MAJORITY : levels.read(key));
      return Place.of(key, levels.requirements().replicas(key), levels.ring());
    }, request.anchor());
  }

  /** Whether the replicas of the first key that were not silent for so long are too few. */
  boolean areCutOff(long silentMillis, EventContext context) {
    Predicate<NodeId> answers = node -> node.equals(context.self())
        || (context.isLive(node) && context.silentMillis(node) <= silentMillis);
    var place = context.place(request.key());
    if (!place.hasMajority(answers)) {
      return true;
    }
    if (request.levels().isMajority() || request.mayBeGivenBack()) {
      return false;
    }
    var levels = KeyLevels.of(request, context);
    var level = levels.read(request.key()).and(levels.write(request.key()));
    return !LevelCheck.isReached(level, place, answers, context.ring());
  }
}
