package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Plain writes of a key can change it so often that no batch finds the state that it has read. The replicas then say so
 * in their answers, and for some seconds the plain writes of that key are sent as ordered requests.
 */
public final class ContendedWrites {
  private static final int MOST_KEYS = 4_096;

  /** Until when, in steady time. */
  private final SequencedMap<Key, Long> contended = new LinkedHashMap<>();

  public void onContended(Key key, Moment now) {
    contended.putLast(key, now.steadyMillis() + StoreAnswer.Locked.CONTENDED_MILLIS);
    if (contended.size() > MOST_KEYS) {
      contended.pollFirstEntry();
    }
  }

  public boolean contains(Key key, Moment now) {
    return !contended.isEmpty() && contended.getOrDefault(key, Long.MIN_VALUE) > now.steadyMillis();
  }

  /** Whether the write must be an ordered request. While a slot moves, a batch may have to wait for its copy. */
  public boolean takes(Request.Write write, EventContext context) {
    while (!contended.isEmpty() && contended.firstEntry().getValue() <= context.now().steadyMillis()) {
      contended.pollFirstEntry();
    }
    if (contended.isEmpty() || !write.isPlain()) {
      return false;
    }
    var replicas = context.replicas(write.key(), write.terms());
    return contended.containsKey(write.key())
        && (write.level() == Level.QUORUM || write.level() == Level.SLOPPY)
        && !replicas.isMoving() && new Place(write.key().slot(), 0, replicas).hasMajority(context::isLive);
  }
}
