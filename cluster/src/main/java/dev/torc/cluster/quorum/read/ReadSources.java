package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReadStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Fallbacks;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.ReplicaCoordination;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The nodes that one read may ask: its replicas, then the fallbacks. A node's index is its place in a quorum.
 *
 * <p>
 * <b>Large values</b> cross the network once. The first replica sends its record whatever its size. The others send
 * only the version of a large record. Equal versions mean equal records; if they differ, the record is fetched as well.
 * The same holds for a page of elements and its sum. If that second fetch is late or fails, R other replicas are
 * enough. They are asked afterwards, and no fallback counts among them.
 */
final class ReadSources {
  private final ReplicaCoordination operation;
  private final Request.Read read;
  private final PreferenceList owners;
  private final List<Source> all;
  private final int replicas;
  private int answers;
  private Fallbacks fallbacks;

  /** Whether the answer must contain each write that was committed. A level without a majority may miss one. */
  boolean needsLocks;

  /** What an earlier attempt of the read has learned. */
  private VersionVector known = VersionVector.EMPTY;

  ReadSources(ReplicaCoordination operation, Request.Read read, PreferenceList owners, int replicas) {
    this.operation = operation;
    this.read = read;
    this.owners = owners;
    this.replicas = replicas;
    this.all = new ArrayList<>(replicas);
    for (int i = 0; i < replicas; i++) {
      all.add(new Source());
    }
  }

  int size() {
    return all.size();
  }

  Source get(int place) {
    return all.get(place);
  }

  /** False if the level allows no fallback, or none is left. */
  boolean askFallback(EventContext context) {
    if (fallbacks == null && mayAskFallbacks()) {
      fallbacks = Fallbacks.ofRead(read.key(), owners);
    }
    var node = fallbacks == null ? null : fallbacks.take(fallbacks(), context);
    if (node != null) {
      operation.trackFallback(node);
      all.add(new Source());
      fetch(size() - 1, false, context);
    }
    return node != null;
  }

  boolean isFallback(int place) {
    return place >= replicas;
  }

  int fallbacks() {
    return all.size() - replicas;
  }

  /** The places of the sources that pass the test, one bit each. */
  long where(Predicate<Source> test) {
    return Quorum.places(all, test);
  }

  /** The same without the fallbacks. */
  long replicasWhere(Predicate<Source> test) {
    return fallbacks() == 0 ? where(test) : where(test) & (1L << replicas) - 1;
  }

  /**
   * While the slot is moving, only replicas count. Both sets of them were up when the move began. A fallback cannot
   * list the elements that it holds for others.
   */
  boolean mayAskFallbacks() {
    return read.level().countsHints() && !owners.isMoving() && read.selected() instanceof Selected.Ids;
  }

  /** Asks for the record. If {@code whole} is false, a large record is answered with its version only. */
  void fetch(int place, boolean whole, EventContext context) {
    get(place).wasAskedWhole = whole;
    get(place).askedAfter = answers;
    int limit = whole || read.selected() != Selected.NONE
        ? StoreStep.Fetch.NO_LIMIT
        : context.config().versionOnlyAboveBytes();
    ReadStep step = switch (read.selected()) {
      case Selected.Ids some when isFallback(place) ->
        new HintStep.FetchKept(read.key(), owners.nodes(), limit, some.ids());
      case Selected.Ids some -> new StoreStep.Fetch(read.key(), limit, needsLocks, some.ids());
      case Selected.Page page -> new StoreStep.FetchPage(read.key(), page,
          whole ? StoreStep.Fetch.NO_LIMIT : context.config().sumOnlyAboveElements());
      case Selected.Range range -> new StoreStep.FetchRange(read.key(), range);
    };
    operation.ask(place, step.outlining(read.bound().outlineAboveBytes()), context);
  }

  /** Whether the merged record contains all that the sources hold. Fetches each record that is missing. */
  boolean haveAllValues(StoredRecord merged, EventContext context) {
    boolean complete = true;
    for (int i = 0; i < size(); i++) {
      var source = get(i);
      boolean isMissing = source.hasAnswered() && !source.isContainedIn(merged);
      complete &= !isMissing;
      if (isMissing && !source.wasAskedWhole) {
        fetch(i, true, context);
      }
    }
    return complete;
  }

  /**
   * Whether the read continues without the values that are missing, because R replicas lack them. Those that were asked
   * before the read learned of these values are asked again.
   */
  boolean leaveOutMissing(StoredRecord merged, Quorum quorum, EventContext context) {
    long complete = replicasWhere(source -> source.isContainedIn(merged));
    long fresh = complete & askedAfterOwed(merged);
    boolean isLeftOut = quorum.isReachedAmong(fresh);
    for (int i = 0; i < size(); i++) {
      var source = get(i);
      if (isLeftOut && source.hasAnswered() && !source.isContainedIn(merged)) {
        source.withdraw();
        quorum.onWithdrawal(i);
      } else if (!isLeftOut && (complete & ~fresh & ~operation.awaited() & 1L << i) != 0
          && quorum.isReachedAmong(complete)) {
        fetch(i, false, context);
      }
    }
    return isLeftOut;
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
  private long askedAfterOwed(StoredRecord merged) {
    int last = all.stream().filter(it -> it.owesValues(merged)).mapToInt(it -> it.namedIn).max().orElse(0);
    return replicasWhere(source -> source.answeredAfter >= last);
  }

  /** The same quorum, in which the sources have succeeded that need no repair. */
  Quorum holding(StoredRecord merged, int lastPlace, Quorum quorum) {
    var upToDate = quorum.again();
    for (int i = 0; i < size(); i++) {
      if (get(i).isEqualTo(merged, lastPlace) || isFallback(i) && get(i).hasAnswered()) {
        upToDate.onSuccess(i);
      }
    }
    return upToDate;
  }

  /** The merged record with only the elements that some replica lacks. */
  StoredRecord differing(StoredRecord merged) {
    return merged.withElements(merged.elements().stream()
        .filter(element -> replicasWhere(it -> it.hasAnswered() && !it.holds(element)) != 0).toList());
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
