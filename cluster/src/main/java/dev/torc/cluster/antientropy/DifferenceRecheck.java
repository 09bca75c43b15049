package dev.torc.cluster.antientropy;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.version.RecordHash;
import dev.torc.cluster.version.StoredRecord;

/**
 * The second look at a key that differed. An open write makes two replicas differ for a moment, and then the records of
 * both change. If the records still differ and at least one of them has not changed, the difference would stay.
 */
final class DifferenceRecheck {
  private final Key key;
  private final long mineBefore;
  private final long theirsBefore;
  private StoredRecord mine;
  private StoredRecord theirs;

  DifferenceRecheck(LeafLook.Differing first) {
    this.key = first.key();
    this.mineBefore = first.mine();
    this.theirsBefore = first.theirs();
  }

  Key key() {
    return key;
  }

  void onHeld(boolean isMine, StoredRecord record) {
    if (isMine) {
      mine = record;
    } else {
      theirs = record;
    }
  }

  boolean isComplete() { return mine != null && theirs != null; }

  StoredRecord mine() {
    return mine;
  }

  StoredRecord theirs() {
    return theirs;
  }

  boolean isDivergent() {
    long here = RecordHash.of(key, mine);
    long there = RecordHash.of(key, theirs);
    return here != there && (here == mineBefore || there == theirsBefore);
  }

  /** Whether the record of one node lacks something that the other has. */
  boolean lacks(boolean isMine) {
    var own = isMine ? mine : theirs;
    return RecordHash.of(key, own.merge(isMine ? theirs : mine)) != RecordHash.of(key, own);
  }
}
