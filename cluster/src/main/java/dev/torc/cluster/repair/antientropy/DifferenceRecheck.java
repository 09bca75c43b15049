package dev.torc.cluster.repair.antientropy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;

/**
 * The second look at a key that differed. An open write makes two replicas differ for a moment, and then the records of
 * both change. If the records still differ and at least one of them has not changed, the difference would stay.
 */
final class DifferenceRecheck {
  private final LeafLook.Differing first;
  private StoredRecord mine;
  private StoredRecord theirs;

  DifferenceRecheck(LeafLook.Differing first) {
    this.first = first;
  }

  Key key() {
    return first.key();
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
    long here = RecordHash.of(key(), mine);
    long there = RecordHash.of(key(), theirs);
    return here != there && (here == first.mine() || there == first.theirs());
  }

  /** Whether the record of one node lacks something that the other has. */
  boolean lacks(boolean isMine) {
    var own = isMine ? mine : theirs;
    return RecordHash.of(key(), own.merge(isMine ? theirs : mine)) != RecordHash.of(key(), own);
  }
}
