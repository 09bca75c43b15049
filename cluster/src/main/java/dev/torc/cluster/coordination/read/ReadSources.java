package dev.torc.cluster.coordination.read;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The nodes that one read may ask: its replicas, then the fallbacks. A node's index is its place in a quorum. */
final class ReadSources {
  private final List<Source> all;
  private final int replicas;
  private int answers;

  /** What an earlier attempt of the read has learned. */
  private VersionVector known = VersionVector.EMPTY;

  ReadSources(List<NodeId> replicas) {
    this.replicas = replicas.size();
    this.all = new ArrayList<>(replicas.size());
    for (int i = 0; i < replicas.size(); i++) {
      all.add(new Source(replicas.get(i)));
    }
  }

  int size() {
    return all.size();
  }

  Source get(int place) {
    return all.get(place);
  }

  int placeOf(NodeId node) {
    int place = 0;
    while (!all.get(place).node.equals(node)) {
      place++;
    }
    return place;
  }

  /** Returns its place. */
  int addFallback(NodeId node) {
    all.add(new Source(node));
    return all.size() - 1;
  }

  boolean isFallback(int place) {
    return place >= replicas;
  }

  int fallbacks() {
    return all.size() - replicas;
  }

  /** The places of the sources that pass the test, one bit each. */
  long where(Predicate<Source> test) {
    long places = 0;
    for (int i = 0; i < all.size(); i++) {
      places |= test.test(all.get(i)) ? 1L << i : 0;
    }
    return places;
  }

  /** The same without the fallbacks. */
  long replicasWhere(Predicate<Source> test) {
    return fallbacks() == 0 ? where(test) : where(test) & (1L << replicas) - 1;
  }

  void onAsked(int place, boolean whole) {
    var source = all.get(place);
    source.isFetching = true;
    source.wasAskedWhole = whole;
    source.askedAfter = answers;
  }

  /** As {@link Source#take}. */
  StoredRecord take(int place, StoreAnswer answer, boolean readsElements) {
    return all.get(place).take(answer, ++answers, readsElements, isFallback(place));
  }

  void onKnown(VersionVector version) {
    known = version;
  }

  /** Whether the read has learned of a write that the merged record lacks. */
  boolean oweValues(StoredRecord merged) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).owesValues(merged)) {
        return true;
      }
    }
    return !merged.version().covers(known);
  }

  /** The replicas that were asked after the read had learned of all such writes. */
  long askedAfterOwed(StoredRecord merged) {
    int last = all.stream().filter(it -> it.owesValues(merged)).mapToInt(it -> it.namedIn).max().orElse(0);
    return replicasWhere(source -> source.answeredAfter >= last);
  }

  /** Where the shortest page ends. */
  int lastPlace() {
    return all.stream().filter(Source::hasAnswered).mapToInt(it -> it.lastPlace).min().orElseThrow();
  }

  /**
   * A source that has sent only a sum gets the elements of another one with that sum.
   *
   * @return what these sources add to the merged record
   */
  StoredRecord sharePages() {
    var added = StoredRecord.EMPTY;
    for (int i = 0; i < all.size(); i++) {
      for (int j = 0; j < all.size() && all.get(i).lacksPage(); j++) {
        added = added.merge(all.get(i).takePageOf(all.get(j)));
      }
    }
    return added;
  }
}
