package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.Quorum;
import java.util.ArrayList;
import java.util.List;

/**
 * The rules of a read whose key holds a collection. The record of the key can delete all old elements at once, and a
 * read sees only some of the elements that replace them.
 */
final class CollectionRead {
  private final Selected selected;
  private final ReadSources sources;

  /** The deletion of the whole key that was known before this read began; null if none was. */
  VersionVector knownDeletion;

  /** Whether all elements have been read and repaired before. */
  boolean isAfterWhole;

  CollectionRead(Selected selected, ReadSources sources) {
    this.selected = selected;
    this.sources = sources;
  }

  boolean readsElements() {
    return selected instanceof Selected.Page || (selected instanceof Selected.Ids some && !some.ids().isEmpty());
  }

  /**
   * Whether a repair would hide elements at a replica that lacks those which have replaced them. If the only replica
   * with the new elements then failed, the key would have neither.
   */
  boolean repairHidesElements(StoredRecord merged) {
    if (isAfterWhole || !(selected instanceof Selected.Ids) || merged.collectionType().isEmpty()) {
      return false;
    }
    var deleted = merged.deleted(Source.BEGINNING);
    return !deleted.equals(VersionVector.EMPTY)
        && sources.replicasWhere(source -> source.hasAnswered() && !deleted.equals(source.deleted)) != 0;
  }

  /**
   * Whether the collection was replaced between two of the answers. The earlier one may lack the new elements, and the
   * later one may come from a replica that lacks them, too. By now R replicas know the deletion of the old elements. A
   * read that began after that deletion was known does not begin again for it: a replica that refuses repairs, such as
   * one with a full disk, would otherwise keep every read from its answer.
   */
  boolean wasReplacedMeanwhile(StoredRecord merged) {
    if (!readsElements()) {
      return false;
    }
    var deleted = merged.deleted(Source.BEGINNING);
    return !deleted.equals(knownDeletion)
        && sources.where(source -> source.deleted != null && !source.deleted.equals(deleted)) != 0;
  }

  /**
   * What the replicas say of the elements that the read leaves out. Empty if a deletion of the whole key was not the
   * same at all of them. It is by now. The next owners of a moving slot may lack elements, so they are not asked.
   */
  List<Survey> surveys(Quorum answers, StoredRecord merged) {
    var surveys = new ArrayList<Survey>();
    for (int i = 0; i < sources.size() && selected instanceof Selected.Range; i++) {
      var source = sources.get(i);
      if (answers.hasSucceeded(i) && !answers.isOnlyNext(i) && source.others != null) {
        if (!source.deleted.equals(merged.deleted(Source.BEGINNING))) {
          return List.of();
        }
        surveys.add(source.others);
      }
    }
    return surveys;
  }
}
